package io.raftlessons.emptypage.lesson5;

import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.archive.Bucket;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Stores a snapshot as the objects "INDEX/0", "INDEX/1" and so on, and "INDEX/manifest". */
public final class PlainArchive implements Archive {
  /** The number of undamaged snapshots that stay in the bucket. */
  private static final int KEPT = 2;

  private final Bucket bucket;

  public PlainArchive(Bucket bucket) {
    this.bucket = bucket;
  }

  @Override
  public void publish(Snapshot snapshot) throws IOException {
    String state = snapshot.state();
    int parts = 0;
    for (int from = 0; from < state.length(); from += bucket.maxLength()) {
      int to = Math.min(state.length(), from + bucket.maxLength());
      store(snapshot.index() + "/" + parts++, state.substring(from, to));
    }
    store(snapshot.index() + "/manifest", parts + " " + state.hashCode());
    deleteOld();
  }

  private void store(String name, String content) throws IOException {
    bucket.putIfAbsent(name, content);
    Optional<String> stored = bucket.get(name);
    if (stored.isPresent() && !stored.get().equals(content)) {
      bucket.replace(name, stored.get(), content);
      stored = bucket.get(name);
    }
    if (!stored.equals(Optional.of(content))) {
      throw new IOException("the object " + name + " is missing or damaged");
    }
  }

  private void deleteOld() throws IOException {
    List<String> names = names();
    List<Snapshot> kept = newest(names, KEPT);
    for (String name : names) {
      if (kept.size() == KEPT && indexOf(name) < kept.get(KEPT - 1).index()) {
        bucket.delete(name);
      }
    }
  }

  @Override
  public Optional<Snapshot> restore() throws IOException {
    List<String> names = names();
    List<Snapshot> found = newest(names, 1);
    if (!names.equals(names())) {
      throw new IOException("another server has changed the bucket during the restore");
    }
    return found.stream().findFirst();
  }

  /** Returns at most {@code count} undamaged snapshots, the newest first. */
  private List<Snapshot> newest(List<String> names, int count) throws IOException {
    List<Integer> indexes = new ArrayList<>(names.stream().map(this::indexOf).distinct().toList());
    indexes.sort(Comparator.reverseOrder());
    List<Snapshot> found = new ArrayList<>();
    for (int i = 0; i < indexes.size() && found.size() < count; i++) {
      download(indexes.get(i)).ifPresent(found::add);
    }
    return found;
  }

  /** Returns a snapshot; empty if one of its objects is missing or damaged. */
  private Optional<Snapshot> download(int index) throws IOException {
    String manifest = bucket.get(index + "/manifest").orElse("");
    if (!manifest.matches("\\d{1,3} -?\\d+")) {
      return Optional.empty();
    }
    String[] words = manifest.split(" ", -1);
    StringBuilder parts = new StringBuilder();
    for (int part = 0; part < Integer.parseInt(words[0]); part++) {
      parts.append(bucket.get(index + "/" + part).orElse(""));
    }
    String state = parts.toString();
    boolean isWhole = words[1].equals("" + state.hashCode());
    return isWhole ? Optional.of(new Snapshot(index, state)) : Optional.empty();
  }

  private List<String> names() throws IOException {
    List<String> names = new ArrayList<>();
    List<String> page = bucket.list("", "");
    while (!page.isEmpty()) {
      names.addAll(page);
      page = bucket.list("", page.get(page.size() - 1));
    }
    return names;
  }

  private int indexOf(String name) {
    return Integer.parseInt(name.substring(0, name.indexOf('/')));
  }
}
