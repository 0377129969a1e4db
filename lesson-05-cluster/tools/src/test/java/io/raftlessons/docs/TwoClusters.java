package io.raftlessons.docs;

import java.util.List;

/** Draws the student's cluster beside the production cluster, for chapter 16. */
final class TwoClusters {
  private static final int WIDTH = 740;
  private static final int BOX_WIDTH = 206;
  private static final int BOX_HEIGHT = 58;
  private static final int ROW_STEP = 78;
  private static final int FIRST_ROW = 196;
  private static final int NODE_STEP = 72;
  private static final int LOG_STEP = 26;

  // The left edges of the three columns of boxes
  private static final int YOURS = 20;
  private static final int OURS = 274;
  private static final int METADATA = 516;

  private record Part(String job, List<String> classes) {
    Part(String job, String... classes) {
      this(job, List.of(classes));
    }
  }

  /** One of the student's classes and its counterpart. */
  private record Row(String yourJob, String yourClass, Part ours) {}

  private static final Row ORDERING =
      new Row(
          "Raft orders all writes",
          "MyRaft",
          new Part("a writer orders its segment", "Sequencer", "LogServer"));

  /** The rows in the order in which a write passes them. */
  private static final List<Row> ROWS =
      List.of(
          new Row(
              "finds the leader",
              "MyIngress",
              new Part("finds the partition's leader", "Ingress", "Router")),
          ORDERING,
          new Row(
              "one gRPC call per packet",
              "MyNetwork",
              new Part("gRPC streams, optional TLS", "GrpcTransport")),
          new Row(
              "saves the log in MapDB",
              "MyStorage",
              new Part("appends to log files", "GroupCommit", "CopyStore")),
          new Row(
              "applies to keys",
              "MyStore",
              new Part("applies to keys and journals", "KeyValueMachine", "ServiceMachine")),
          new Row(
              "writes a snapshot",
              "MySnapshotFile",
              new Part("streams a snapshot", "FileSnapshotStore")),
          new Row(
              "uploads to S3",
              "MyArchive",
              new Part("uploads to S3", "Archive", "S3SnapshotStore")));

  private final Drawing drawing;

  private TwoClusters(Sources sources) {
    drawing = new Drawing(sources);
  }

  static String svg(Sources sources) {
    TwoClusters figure = new TwoClusters(sources);
    figure.leaders();
    ROWS.forEach(figure::row);
    figure.metadata();
    int height = FIRST_ROW + ROWS.size() * ROW_STEP;
    return figure.drawing.svg("Your cluster beside the production cluster", WIDTH, height);
  }

  /** Draws which node leads which log. */
  private void leaders() {
    nodes(YOURS, "Your cluster: one log", List.of("s0", "s1", "s2"));
    log(YOURS, 0, 0, "marked");
    drawing.text("dim", YOURS + BOX_WIDTH / 2, logTop(1) + 15, "Raft: all keys");

    nodes(OURS, "Our cluster: four logs", List.of("node-1", "node-2", "node-3"));
    int labels = OURS + BOX_WIDTH + 12;
    log(OURS, 0, 0, "marked");
    drawing.text("start dim", labels, logTop(0) + 15, "Raft: metadata only");
    for (int partition = 0; partition < 3; partition++) {
      log(OURS, partition + 1, partition, "part");
      String label = "partition " + partition + ": a third of the keys";
      drawing.text("start dim", labels, logTop(partition + 1) + 15, label);
    }
    for (int left : List.of(YOURS, OURS)) {
      drawing.text("dim", left + BOX_WIDTH / 2, FIRST_ROW - 10, "The path of a write");
    }
  }

  private void nodes(int left, String title, List<String> names) {
    drawing.text("title", left + BOX_WIDTH / 2, 24, title);
    for (int node = 0; node < names.size(); node++) {
      drawing.text("code", left + node * NODE_STEP + 31, 48, names.get(node));
    }
  }

  private void log(int left, int position, int leader, String leaderStyle) {
    for (int node = 0; node < 3; node++) {
      int x = left + node * NODE_STEP;
      boolean leads = node == leader;
      drawing.box(leads ? leaderStyle : "outside", x, logTop(position), 62, 21);
      drawing.text(
          leads ? "title" : "dim", x + 31, logTop(position) + 15, leads ? "leads" : "follows");
    }
  }

  private static int logTop(int position) {
    return 56 + position * LOG_STEP;
  }

  private void row(Row row) {
    int top = top(row);
    box(row.equals(ORDERING) ? "marked" : "part", YOURS, top, row.yourJob());
    // Some of the student's classes have no file until lab creates it, so no check applies.
    drawing.text("code", YOURS + BOX_WIDTH / 2, top + 35, row.yourClass());
    part("part", OURS, top, row.ours());
    int middle = top + BOX_HEIGHT / 2;
    drawing.line("counterpart", YOURS + BOX_WIDTH, middle, OURS, middle);
    if (top > FIRST_ROW) {
      for (int left : List.of(YOURS, OURS)) {
        int x = left + BOX_WIDTH / 2;
        drawing.line("arrow", x, top - ROW_STEP + BOX_HEIGHT, x, top);
      }
    }
  }

  private void metadata() {
    int top = top(ORDERING);
    part("marked", METADATA, top, new Part("Raft records who writes", "Raft", "GroupMetadata"));
    int middle = top + BOX_HEIGHT / 2;
    drawing.line("arrow both", METADATA, middle, OURS + BOX_WIDTH, middle);
    int x = METADATA + BOX_WIDTH / 2;
    drawing.text("dim", x, top + BOX_HEIGHT + 20, "once for each segment,");
    drawing.text("dim", x, top + BOX_HEIGHT + 20 + Drawing.LINE_HEIGHT, "not for each write");
  }

  private static int top(Row row) {
    return FIRST_ROW + ROWS.indexOf(row) * ROW_STEP;
  }

  private void part(String style, int left, int top, Part part) {
    box(style, left, top, part.job());
    drawing.classNames(left + BOX_WIDTH / 2, top + 35, part.classes());
  }

  private void box(String style, int left, int top, String job) {
    drawing.box(style, left, top, BOX_WIDTH, BOX_HEIGHT);
    drawing.text("title", left + BOX_WIDTH / 2, top + 18, job);
  }
}
