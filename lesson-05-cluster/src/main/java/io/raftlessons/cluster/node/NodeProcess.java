package io.raftlessons.cluster.node;

import io.raftlessons.cluster.admin.AdminServer;
import io.raftlessons.cluster.admin.MemberAdmin;
import io.raftlessons.cluster.admin.NodeMetrics;
import io.raftlessons.cluster.admin.OldCommandRoutes;
import io.raftlessons.cluster.admin.ServiceAdmin;
import io.raftlessons.cluster.archive.Archive;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.ConfigException;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.http.AdminHttp;
import io.raftlessons.cluster.ingress.Ingress;
import io.raftlessons.cluster.operator.NodeCalls;
import io.raftlessons.cluster.operator.OperatorService;
import io.raftlessons.cluster.operator.wire.Identity;
import io.raftlessons.cluster.page.ClusterPage;
import io.raftlessons.cluster.page.Drills;
import io.raftlessons.cluster.raft.SharedTransport;
import io.raftlessons.cluster.s3.S3SnapshotStore;
import io.raftlessons.cluster.s3.SnapshotOwner;
import io.raftlessons.cluster.security.ClusterTls;
import io.raftlessons.cluster.security.ReachablePorts;
import io.raftlessons.cluster.services.invoker.Discovery;
import io.raftlessons.cluster.services.invoker.JettyServiceClient;
import io.raftlessons.cluster.services.machine.ServiceMachines;
import io.raftlessons.runtime.DataDirectory;
import io.raftlessons.runtime.GrpcTransport;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.runtime.RealHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node in this process, with its network ports. */
final class NodeProcess implements AutoCloseable {
  /** Exit code of a node that stopped because of a fault. */
  private static final int FAULT = 3;

  private static final long FAULT_POLL_MILLIS = 1_000;

  /** Free bytes below which the disk counts as full: a new segment of the log needs 16 MiB. */
  private static final long FULL_BYTES = 16 << 20;

  private static final Logger log = LoggerFactory.getLogger(NodeProcess.class);

  private final ClusterConfig config;
  private final String name;
  private final Resources open = new Resources();
  private final SharedTransport transport;
  private final Node node;

  /** The address from which this node has moved; empty if it has not moved. */
  private Optional<String> movedFrom = Optional.empty();

  /** Why the node must stop although its Raft server works; null if it need not. */
  private volatile @Nullable Throwable failure;

  /** Whether this node hands its leaderships over when it stops. */
  private volatile boolean handsOver = true;

  /**
   * Starts the node that the configuration names.
   *
   * @param first numbers of the nodes with which a new cluster begins, if this node has no data. If
   *     the list is empty, such a node waits until it is added to a cluster
   * @param together whether all nodes were started with these settings. If true, the cluster may
   *     have moved: the nodes find each other by the settings, and the leader updates the
   *     configuration
   * @param students numbers of the lessons whose parts are a student's
   * @throws IOException if the node's directory cannot be used or a port cannot be bound; the
   *     message says which
   */
  NodeProcess(ClusterConfig config, List<Integer> first, boolean together, List<Integer> students)
      throws IOException {
    this.config = config;
    int number = config.thisNode();
    name = ClusterConfig.nodeName(number);
    Path directory = config.dataDirectory().resolve(name);
    ClusterIdentity cluster = ClusterIdentity.read(config.dataDirectory());
    if (cluster.partitions() == 0) {
      throw new ConfigException(
          "%s was written by an older version: 'cluster up' upgrades it"
              .formatted(config.dataDirectory()));
    }
    ReachablePorts.warning(config).ifPresent(log::warn);
    Optional<ClusterTls> tls = ClusterTls.of(config, cluster.name());
    NodeOptions options = new NodeOptions(config, cluster.fingerprint(), tls);
    OperatorService operators =
        new OperatorService(
            Identity.newBuilder()
                .setClusterName(cluster.name())
                .setCluster(cluster.fingerprint())
                .setPartitions(cluster.partitions())
                .build());
    try {
      // The disk and the network
      RealDisk disk = new RealDisk(directory, config.get(Settings.LOG_FSYNC));
      NodeCalls calls = open.add(new NodeCalls(tls.map(ClusterTls::peers)));
      DataDirectory data = open.add(DataDirectory.open(disk, "", cluster.fingerprint(), name));
      GrpcTransport grpc = open.add(new GrpcTransport(options.transport(operators)));
      MemberAddresses addresses = new MemberAddresses(config, together, grpc);
      transport = new SharedTransport(grpc, addresses);
      transport.isolate(true); // nothing can be sent before the transport has started
      RealHost host = open.add(new RealHost(name, grpc, disk));
      if (RealHost.hasFewProcessors()) {
        List.of("log", "group", "router").forEach(loop -> host.runOnThreadOf(grpc, loop));
        host.runOnThreadOf("apply", "services");
      }

      // The node
      Optional<S3SnapshotStore> bucket =
          S3SnapshotStore.of(config, new SnapshotOwner(cluster.name(), cluster.fingerprint()));
      bucket.ifPresent(open::add);
      Optional<Archive> archive =
          bucket.map(
              place ->
                  new Archive(
                      host.loop("archive"),
                      place,
                      Archive.Options.every(config.get(Settings.SNAPSHOT_COPY_INTERVAL)),
                      directory.resolve(Node.LOG),
                      config.get(Settings.SNAPSHOT_MAX_LOG_SIZE)));
      JettyServiceClient serviceClient = open.add(new JettyServiceClient());
      MemberVersions versions = new MemberVersions(name, grpc);
      node =
          Node.start(
              options.node(new RaftParts(students), first, cluster.partitions()),
              host,
              transport,
              (raft, machine) -> {
                raft.observe(
                    now ->
                        log.info(
                            "role {}, term {}, leader {}", now.role(), now.term(), now.leader()));
                movedFrom =
                    new OwnAddress(config, cluster.fingerprint(), calls)
                        .movedFrom(raft.getConfiguration().latest(), together);
                if (together) {
                  new MemberMoves(config, raft, host.loop("router")).update();
                }
                host.loop("apply")
                    .execute(
                        () ->
                            machine.observe(
                                () -> {
                                  if (!machine.services().at(ServiceMachines.GROUP).isEmpty()) {
                                    versions.refuseEarlierVersions();
                                    serviceClient.startSoon();
                                  }
                                }));
                operators.serve(raft, archive);
                archive.ifPresent(
                    copies -> {
                      open.add(copies::close);
                      copies.begin(new ArchivedRaft(raft));
                    });
                grpc.start();
                transport.isolate(false);
              },
              archive,
              new OtherSnapshots(cluster.fingerprint(), addresses::of, calls, directory)::newest,
              serviceClient,
              open,
              cause -> failure = cause);
      node.version().whenRaised(() -> refuseEarlierVersions(versions, data));
      node.version().raiseUnless(() -> versions.otherVersion(node.members()));
      operators.prepareSnapshots(node.partitions()::beforeSnapshot);
      operators.handOverWith(node.partitions()::handOver);

      // The ports for operators and clients
      RaftView view =
          new RaftView(
              config,
              cluster,
              ProgramVersion.read(),
              tls,
              node,
              archive,
              movedFrom,
              grpc,
              versions,
              DiskSpace.of(host.loop("space"), config.dataDirectory()));
      node.monitor().start();
      NodeMetrics metrics = open.add(new NodeMetrics(view));
      ServiceAdmin admin =
          new ServiceAdmin(
              node.services(),
              new Discovery(serviceClient),
              () -> versions.obstacle(node.members()));
      ClusterPage page =
          new ClusterPage(
              view,
              () -> new AdminHttp(config),
              tls.isPresent(),
              admin::overview,
              together ? Optional.of(Drills.in(config.dataDirectory())) : Optional.empty());
      open.add(
          AdminServer.start(
              config.bindAddress(),
              config.port(number, Listener.ADMIN),
              options.admin(),
              view,
              metrics,
              admin,
              new MemberAdmin(cluster, view, calls),
              new OldCommandRoutes(calls, addresses::contains),
              page));
      open.add(page); // closed before the server, which waits for its requests
      open.add(
          new Ingress(
              options.ingress(),
              node.client(),
              host.loop("router"),
              metrics.registry(),
              Optional.of(node.services())));
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private void refuseEarlierVersions(MemberVersions versions, DataDirectory data) {
    versions.refuseAllEarlierVersions();
    try {
      data.refuseEarlierVersions();
      log.info("all members have version 0.5 or later, so earlier versions are refused");
    } catch (IOException e) {
      failure = e;
    }
  }

  /**
   * Waits until this node fails or {@code stop} reaches zero. When the process ends, also after a
   * signal, the node hands its leadership over and closes its files.
   *
   * @return the exit code of the process
   */
  int run(CountDownLatch stop) throws InterruptedException {
    Runtime.getRuntime().addShutdownHook(new Thread(this::shutDown, "shutdown"));
    int number = config.thisNode();
    log.info(
        "ready node={} ingress={} admin={} peers={}",
        name,
        config.advertised(number, Listener.INGRESS),
        config.advertised(number, Listener.ADMIN),
        config.advertised(number, Listener.NODE));
    while (!stop.await(FAULT_POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      if (failure().isPresent()) {
        log.error("fault", failure().get());
        // Log this after the stack trace, because the launcher shows the last lines of the output.
        log.error("{}", fault(failure().get()));
        return FAULT;
      }
    }
    return 0;
  }

  private String fault(Throwable cause) {
    String what = "this node stops because of a fault: " + cause.getMessage();
    try {
      long free = Files.getFileStore(config.dataDirectory().resolve(name)).getUsableSpace();
      return free >= FULL_BYTES
          ? what
          : "%s. Its disk has only %d KiB left: free some space, then start the node again; no data is lost"
              .formatted(what, free >> 10);
    } catch (IOException e) {
      return what + "; its directory cannot be read either: " + e;
    }
  }

  private void shutDown() {
    new NodeShutdown(node)
        .run(handsOver, failure().isEmpty(), this::close, () -> Runtime.getRuntime().halt(FAULT));
    log.info("stopped");
    OutputQueue.drainStandardStreams();
  }

  /** Returns the reason why the node has stopped working; empty if it works. */
  Optional<Throwable> failure() {
    return node.raft().failure().or(() -> Optional.ofNullable(failure));
  }

  /** Makes this node end without handing over its leaderships. */
  void keepLeaderships() {
    handsOver = false;
  }

  /** See {@link NodeShutdown#handOver}. */
  void handOver() {
    new NodeShutdown(node).handOver();
  }

  /** See {@link NodeShutdown#drain}. */
  void drain() {
    new NodeShutdown(node).drain();
  }

  /** Drops all messages between this node and the others, or ends that. */
  void isolate(boolean isolated) {
    transport.isolate(isolated);
  }

  /** Closes everything in reverse order. Idempotent; called by one thread at a time. */
  @Override
  public void close() {
    open.close();
  }
}
