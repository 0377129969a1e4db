package io.raftlessons.cluster;

import io.raftlessons.cluster.launcher.ClusterCommand;
import io.raftlessons.cluster.node.GrpcLog;
import io.raftlessons.cluster.node.OutputQueue;
import io.raftlessons.cluster.security.NativeCrypto;
import java.io.PrintWriter;
import java.nio.charset.Charset;

/** The main class of the {@code cluster} command. */
public final class Main {
  private Main() {}

  public static void main(String[] args) {
    NativeCrypto.preventImplicitLoading();
    if (ClusterCommand.runsNodes(args)) {
      OutputQueue.install();
    }
    GrpcLog.install();
    WaitNotice notice = new WaitNotice();
    PrintWriter out = new PrintWriter(notice.watching(System.out), true, Charset.defaultCharset());
    PrintWriter err = new PrintWriter(notice.watching(System.err), true, Charset.defaultCharset());
    if (!ClusterCommand.isNode(args)) {
      notice.schedule(err);
    }
    int code = ClusterCommand.run(args, System.getenv(), System.in, out, err);
    out.flush();
    err.flush();
    System.exit(code);
  }
}
