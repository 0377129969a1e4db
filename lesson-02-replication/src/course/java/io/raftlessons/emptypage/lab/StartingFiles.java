package io.raftlessons.emptypage.lab;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns a solution of one lesson into the files with which the next lesson starts. Only packages
 * and imports change. This class uses no file, so it also runs as JavaScript in a browser.
 */
public final class StartingFiles {
  private static final String BASE = "io.raftlessons.emptypage.";
  private static final Pattern IMPORT = Pattern.compile("(?m)^import (?!static )([\\w.*]+);");
  private static final String EMPTY_STORE =
      """
      package io.raftlessons.emptypage.lesson5;

      import io.raftlessons.emptypage.store.Store;

      /**
       * Your key-value store. Each server has one, on top of your Raft. Read Store first.
       *
       * <p>All stores run in one JVM, so keep your state in instance fields.
       */
      public final class MyStore implements Store {
        private final StoreOutside outside;

        public MyStore(StoreOutside outside) {
          this.outside = outside;
        }

        @Override
        public void request(Request request) {}

        @Override
        public void apply(String command) {}

        @Override
        public String snapshot() {
          return "";
        }

        @Override
        public void restore(String snapshot) {}
      }
      """;

  private static final String EMPTY_INGRESS =
      """
      package io.raftlessons.emptypage.lesson5;

      import io.raftlessons.emptypage.ingress.Ingress;
      import io.raftlessons.emptypage.store.Store.Request;

      /**
       * Your ingress. Each node has one. Read Ingress first.
       *
       * <p>All nodes run in one JVM, so keep your state in instance fields.
       */
      public final class MyIngress implements Ingress {
        private final int servers;
        private final IngressOutside outside;

        public MyIngress(int me, int servers, IngressOutside outside) {
          this.servers = servers;
          this.outside = outside;
        }

        @Override
        public void call(Call call) {}

        @Override
        public void tick() {}

        @Override
        public void answered(Attempt attempt, String value) {}

        @Override
        public void refused(Attempt attempt, int leader) {}
      }
      """;
  private static final String EMPTY_ARCHIVE =
      """
      package io.raftlessons.emptypage.lesson5;

      import io.raftlessons.emptypage.archive.Archive;
      import io.raftlessons.emptypage.archive.Bucket;
      import java.io.IOException;
      import java.util.Optional;

      /**
       * Your archive. Read Archive and Bucket first.
       *
       * <p>Each server has its own archive, and a crash loses its fields. Only the bucket lasts.
       */
      public final class MyArchive implements Archive {
        private final Bucket bucket;

        public MyArchive(Bucket bucket) {
          this.bucket = bucket;
        }

        @Override
        public void publish(Snapshot snapshot) throws IOException {}

        @Override
        public Optional<Snapshot> restore() throws IOException {
          return Optional.empty();
        }
      }
      """;

  private StartingFiles() {}

  /** Returns a line of the main class's starter with which no solution works. */
  public static String emptyMethod(RaftLesson lesson) {
    return switch (lesson) {
      case INGRESS -> "public void call(Call call) {}";
      case ARCHIVE -> "public void publish(Snapshot snapshot) throws IOException {}";
      default -> LessonStep.EMPTY_TICK;
    };
  }

  /**
   * Returns the first files of a lesson from 2 to 5, by names such as {@code MyRaft.java}.
   *
   * @param before the texts of the lesson before by their names: MyRaft.java with its helpers, or
   *     from lesson 3 on PlainRaft.java. The ingress and the archive start empty, and use none of
   *     these texts
   */
  public static Map<String, String> of(RaftLesson lesson, Map<String, String> before) {
    if (!lesson.hasRaft()) {
      String text = lesson == RaftLesson.INGRESS ? EMPTY_INGRESS : EMPTY_ARCHIVE;
      return Map.of(lesson.mainClass() + ".java", text);
    }
    Map<String, String> files = new TreeMap<>(before);
    String ours = files.remove("PlainRaft.java");
    if (ours != null) {
      files.putIfAbsent("MyRaft.java", lesson.previous().asStudentsClass(ours));
    }
    List<String> texts = List.copyOf(files.values());
    Map<String, String> started = new TreeMap<>();
    files.forEach(
        (name, text) -> {
          String moved = moved(lesson, text, texts);
          for (String type : imports(lesson, name, text)) {
            // An import would hide a class of the student that has the same name.
            if (!declares(texts, type.substring(type.lastIndexOf('.') + 1))) {
              moved = withImport(moved, type);
            }
          }
          started.put(name, moved);
        });
    if (lesson.hasStore()) {
      started.putIfAbsent("MyStore.java", EMPTY_STORE);
    }
    return started;
  }

  /** Changes the package of a file, and each full name of one of the student's classes. */
  private static String moved(RaftLesson lesson, String text, List<String> texts) {
    String before =
        lesson == RaftLesson.FIGURE_2 ? RaftLesson.FIRST_PACKAGE : lesson.previous().packageName();
    String old = before.replace(".", "\\.");
    Matcher name = Pattern.compile(old + "(?:\\s*;|\\.(\\w+))").matcher(text);
    StringBuilder moved = new StringBuilder();
    int copied = 0;
    while (name.find()) {
      String type = name.group(1);
      if (type == null || declares(texts, type)) {
        moved.append(text, copied, name.start()).append(lesson.packageName());
        copied = name.start() + before.length();
      }
    }
    return moved.append(text.substring(copied)).toString();
  }

  /** Returns the classes that a file needs in its new package, and for the new task. */
  private static List<String> imports(RaftLesson lesson, String name, String text) {
    List<String> types = new ArrayList<>();
    if (lesson == RaftLesson.MEMBERS && text.contains("RaftServer")) {
      types.add(BASE + "RaftServer");
    }
    if (name.equals("MyRaft.java") && lesson != RaftLesson.FIGURE_2) {
      if (lesson == RaftLesson.MEMBERS) {
        types.add(BASE + "members.MemberServer");
        types.add(BASE + "members.Voters");
        types.add("java.util.Set");
      } else {
        types.add(BASE + (lesson.hasStore() ? "store.ReadServer" : "snapshots.SnapshotServer"));
      }
    }
    return types;
  }

  private static boolean declares(Collection<String> texts, String type) {
    Pattern declaration =
        Pattern.compile(
            "\\b(class|interface|enum|record)\\s+"
                + type
                + "\\s*([{(<]|extends|implements|permits)");
    return texts.stream().anyMatch(text -> declaration.matcher(text).find());
  }

  /** Adds an import in alphabetical order, unless the file has that import. */
  private static String withImport(String text, String type) {
    String lineEnd = text.contains("\r\n") ? "\r\n" : "\n";
    String line = "import " + type + ";";
    if (Pattern.compile("(?m)^" + line).matcher(text).find()) {
      return text;
    }
    Matcher present = IMPORT.matcher(text);
    int end = -1;
    while (present.find()) {
      if (present.group().compareTo(line) > 0) {
        return text.substring(0, present.start())
            + line
            + lineEnd
            + text.substring(present.start());
      }
      end = present.end();
    }
    if (end >= 0) {
      return text.substring(0, end) + lineEnd + line + text.substring(end);
    }
    Matcher header = Pattern.compile("package\\s+[\\w.]+\\s*;").matcher(text);
    return header.find()
        ? text.substring(0, header.end()) + lineEnd + lineEnd + line + text.substring(header.end())
        : line + lineEnd + text;
  }
}
