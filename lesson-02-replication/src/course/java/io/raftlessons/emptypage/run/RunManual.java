package io.raftlessons.emptypage.run;

import io.raftlessons.emptypage.replica.LocalHttpServer;
import io.raftlessons.emptypage.replica.RaftReplica;
import java.util.Locale;

/** The part of {@code ./lab raft run --help} that describes the HTTP interface and the data. */
final class RunManual {
  private static final String REQUESTS =
      """
      Each server listens on 127.0.0.1, and accepts PUT, GET and DELETE of /kv/KEY. A key has at most
      256 bytes of UTF-8, and a value at most 1,024. GET /status shows role, term, leader and voters.
      """;
  private static final String STORE_REQUESTS =
      """
      Each server listens on 127.0.0.1, and accepts PUT, GET, POST and DELETE of /kv/KEY. POST appends.
      GET /status shows role, term, leader and voters. A key has 1 to 256 bytes of UTF-8, and a value
      1 to 1,024. The store gets both as letters and digits. A request with ?client=7&number=1
      takes effect once, whichever servers receive it. Any other request goes through the ingress of
      its server, and may have these headers:
        Idempotency-Key: order-17   Writes with this key count once. It has up to 128 characters.
                                    For at least a minute after its first attempt, the key is kept:
                                    it and its answer count towards the limit of the state.
        Lose-Answers: 2             The store's first 2 answers are lost, and the timeout is 1 second.
      The header Outcome of the response is done, not-done or unknown. curl -i shows it.
      """;
  private static final String STATUSES =
      """
        200        The request is done.
        400, 413   The key or the value is not allowed.
        404        The key has no value.
      """;
  private static final String OLD_NUMBER =
      "  409        The client has already used a higher number.\n";
  private static final String STORE_FAILURES =
      """
        422        The Idempotency-Key belongs to another request.
        503        The request was not confirmed in about 5 seconds. If the outcome is unknown, it may
                   still be applied later. If it is not-done, this request is never applied, but an
                   earlier one with its Idempotency-Key may be. Always retry with the same key.
      """;
  private static final String LATE =
      "  503        The request was not confirmed within 5 seconds. It may still be applied later.\n";
  private static final String LOG_FULL =
      String.format(
          Locale.ROOT,
          "  507        The log has %d entries. Reads count too.\n",
          KeyValueService.MAX_ENTRIES);
  private static final String STATE_FULL =
      "  507        The state has " + Service.MAX_STATE_CHARS + " characters.\n";
  private static final String STORE_FULL =
      "  507        The state has 3 MB. DELETE some keys, or wait a minute for sessions to expire.\n";
  private static final String BUSY =
      "             Or the server has "
          + LocalHttpServer.MAX_OPEN_CALLS
          + " open requests, and refuses more.\n";
  private static final String DATA =
      """

      A server that is cut off keeps its clock and its clients. '@cut' names it, as in 'get @cut color'.
      The cut ends with heal, or when the server restarts.
      A tick takes 10 ms. If the servers answer each other slowly, it takes up to 50 ms.
      Each server saves to files below target/raft-run. ./mvnw clean deletes that directory.
      The servers use your MyNetwork, MyStorage and, from lesson 4 on, MySnapshotFile, or else ours.
      They convert their data between our classes and yours. If you change your format, use --fresh.
      """;
  private static final String MEMBERS =
      """
      A server whose directory is missing stays down, because it has forgotten its vote. Remove that
      server, and add a new one.
      """;
  private static final String SNAPSHOTS =
      "Each server takes a snapshot after about " + RaftReplica.SNAPSHOT_ENTRIES + " entries.\n";
  private static final String BUCKET =
      """
      Our solution takes the place of each class that you have not written. With our store, the
      servers keep separate data.
      This command also runs an S3 server. Every second, it fetches a new snapshot from a server's
      /snapshot, and the archive publishes it. If all directories are missing, the cluster restarts
      from the snapshot that the archive restores, without any later write. An archive sees only
      its own objects, each of at most 4,096 characters.
      """;

  private RunManual() {}

  /** Returns the text for the features of the program's lesson. */
  static String of(Program program) {
    String full = program.hasSnapshots() ? STATE_FULL : LOG_FULL;
    return (program.hasStore() ? STORE_REQUESTS + STATUSES + OLD_NUMBER : REQUESTS + STATUSES)
        + (program.hasStore() ? STORE_FAILURES : LATE)
        + BUSY
        + (program.hasStore() ? STORE_FULL : full)
        + DATA
        + (program.hasMembers() ? MEMBERS : "")
        + (program.hasSnapshots() ? SNAPSHOTS : "")
        + (program.hasStore() ? BUCKET : "");
  }
}
