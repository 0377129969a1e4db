package io.raftlessons.emptypage.lesson5;

import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.archive.Bucket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A right archive whose timeouts pass through lambdas and streams. */
public final class MyArchive implements Archive {
  private interface Request<T> {
    T send() throws IOException;
  }

  private static final class Damaged extends IOException {
    Damaged(String name) {
      super(name + " is damaged");
    }
  }

  private final Bucket bucket;

  public MyArchive(Bucket bucket) {
    this.bucket = bucket;
  }

  private static <T> T unchecked(Request<T> request) {
    try {
      return request.send();
    } catch (IOException timeout) {
      throw new UncheckedIOException(timeout);
    }
  }

  private static <T> T checked(Request<T> requests) throws IOException {
    try {
      return requests.send();
    } catch (UncheckedIOException wrapped) {
      throw wrapped.getCause();
    }
  }

  private static String name(int index, Object part) {
    return String.format("%010d/%s", index, part);
  }

  private static int indexOf(String name) {
    return Integer.parseInt(name.split("/")[0]);
  }

  @Override
  public void publish(Snapshot snapshot) throws IOException {
    String state = snapshot.state();
    int size = bucket.maxLength();
    int parts = (state.length() + size - 1) / size;
    for (int part = 0; part < parts; part++) {
      int end = Math.min(state.length(), (part + 1) * size);
      store(name(snapshot.index(), part), state.substring(part * size, end));
    }
    store(name(snapshot.index(), "manifest"), parts + " " + state.hashCode());
    TreeSet<String> names = names();
    List<Snapshot> kept = checked(() -> newest(names, 2));
    if (kept.size() == 2) {
      for (String name : names.headSet(name(kept.get(1).index(), ""))) {
        bucket.delete(name);
      }
    }
  }

  private void store(String name, String content) throws IOException {
    bucket.putIfAbsent(name, content);
    String stored = bucket.get(name).orElseThrow(() -> new Damaged(name));
    if (!stored.equals(content)) {
      bucket.replace(name, stored, content);
      bucket.get(name).filter(content::equals).orElseThrow(() -> new Damaged(name));
    }
  }

  @Override
  public Optional<Snapshot> restore() throws IOException {
    TreeSet<String> names = names();
    List<Snapshot> found = checked(() -> newest(names, 1));
    if (!names.equals(names())) {
      throw new IOException("the bucket has changed");
    }
    return found.stream().findFirst();
  }

  private List<Snapshot> newest(TreeSet<String> names, int count) {
    return names.stream()
        .map(MyArchive::indexOf)
        .distinct()
        .sorted(Comparator.reverseOrder())
        .map(this::download)
        .filter(Optional::isPresent)
        .map(Optional::get)
        .limit(count)
        .toList();
  }

  private Optional<Snapshot> download(int index) {
    String[] words = get(name(index, "manifest")).split(" ");
    try {
      if (words.length != 2 || !words[0].matches("\\d{1,3}")) {
        return Optional.empty();
      }
      int hash = Integer.parseInt(words[1]);
      String state =
          IntStream.range(0, Integer.parseInt(words[0]))
              .mapToObj(part -> get(name(index, part)))
              .collect(Collectors.joining());
      return Optional.of(state).filter(all -> all.hashCode() == hash).map(all -> new Snapshot(index, all));
    } catch (NumberFormatException damaged) {
      return Optional.empty();
    }
  }

  private String get(String name) {
    return unchecked(() -> bucket.get(name)).orElse("");
  }

  private TreeSet<String> names() throws IOException {
    TreeSet<String> names = new TreeSet<>();
    while (names.addAll(bucket.list("", names.isEmpty() ? "" : names.last()))) {}
    return names;
  }
}
