package io.raftlessons.snapshots.examples;

import io.raftlessons.replication.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The state machine of the examples, a list of words. A command adds a word and returns its
 * position.
 */
final class Words implements StateMachine {
  private List<String> words = new ArrayList<>();

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** Must be called on the apply loop only. Programs call {@code raft.read(level, words::list)}. */
  List<String> list() {
    return List.copyOf(words);
  }

  @Override
  public List<byte[]> apply(List<Command> batch) {
    List<byte[]> places = new ArrayList<>();
    for (Command command : batch) {
      // A snapshot has one line for each word, so a word must not contain a line break.
      words.add(text(command.data()).replaceAll("\\R", " "));
      places.add(bytes("word " + words.size()));
    }
    return places;
  }

  @Override
  public Snapshot snapshot() {
    return Snapshot.ofText(
        out -> {
          for (String word : words) {
            out.write(word + "\n");
          }
        });
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    words = new ArrayList<>(text(snapshot.readAllBytes()).lines().toList());
  }
}
