package io.raftlessons.emptypage.run;

/** The part of {@code ./lab raft run --help} that describes the HTTP interface and the data. */
final class RunManual {
  private static final String REQUESTS =
      """
      Each server listens on 127.0.0.1, and accepts PUT, GET and DELETE of /kv/KEY. A key has at most
      64 letters, digits or the signs _ . -, and a value has at most 1,024 bytes of UTF-8.
      """;
  private static final String STORE_REQUESTS =
      """
      Each server listens on 127.0.0.1, and accepts PUT, GET and POST of /kv/KEY. POST appends. A key
      has at most 64 letters or digits, and a value at most 1,024. A request with ?client=7&number=1
      takes effect once, whichever servers receive it.
      """;
  private static final String STATUSES =
      """
        200        The request is done.
        400, 413   The key or the value is not allowed.
        404        The key has no value.
      """;
  private static final String OLD_NUMBER =
      "  409        The client has already used a higher number.\n";
  private static final String LATE =
      "  503        The request was not done within 5 seconds. It may still be applied later.\n";
  private static final String LOG_FULL =
      "  507        The log has %d entries. Reads count too.\n"
          .formatted(KeyValueService.MAX_ENTRIES);
  private static final String STATE_FULL =
      "  507        The state has %d characters.\n".formatted(Service.MAX_STATE_CHARS);
  private static final String DATA =
      """

      A tick takes 10 ms. If the servers answer each other slowly, it takes up to 50 ms.
      Each server saves to a text file below target/raft-run. ./mvnw clean deletes that directory.
      """;
  private static final String MEMBERS =
      """
      A server whose directory is missing stays down, because it has forgotten its vote. Remove that
      server, and add a new one.
      """;
  private static final String SNAPSHOTS =
      "Each server takes a snapshot after about %d entries.\n"
          .formatted(StoreServer.SNAPSHOT_ENTRIES);
  private static final String BUCKET =
      """
      This command also runs an S3 server. Every second, it fetches a new snapshot from a server's
      /snapshot and uploads it. If all directories are missing, the cluster restarts from that
      snapshot, without any later write.
      """;

  private RunManual() {}

  /** Returns the text for the features of the program's lesson. */
  static String of(Program program) {
    return (program.hasStore() ? STORE_REQUESTS + STATUSES + OLD_NUMBER : REQUESTS + STATUSES)
        + LATE
        + (program.hasSnapshots() ? STATE_FULL : LOG_FULL)
        + DATA
        + (program.hasMembers() ? MEMBERS : "")
        + (program.hasSnapshots() ? SNAPSHOTS : "")
        + (program.hasStore() ? BUCKET : "");
  }
}
