package io.raftlessons.benchmark.engines;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import io.raftlessons.benchmark.replica.Engine;
import io.raftlessons.benchmark.replica.Register;
import io.raftlessons.benchmark.replica.ReplicaConfig;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** SOFAJRaft with its defaults: the Bolt transport, and a log in RocksDB that syncs each write. */
public final class JraftEngine implements Engine {
  private final Node node;
  private final Machine machine;

  private JraftEngine(Node node, Machine machine) {
    this.node = node;
    this.machine = machine;
  }

  /** Starts a replica. */
  public static Engine start(ReplicaConfig config, Register register) {
    Configuration voters = new Configuration();
    for (int replica = 0; replica < config.ports().size(); replica++) {
      voters.addPeer(PeerId.parsePeer(config.address(replica)));
    }
    Machine machine = new Machine(register);
    NodeOptions options = new NodeOptions();
    options.setInitialConf(voters);
    options.setFsm(machine);
    options.setLogUri(config.directory().resolve("log").toString());
    options.setRaftMetaUri(config.directory().resolve("meta").toString());
    PeerId self = PeerId.parsePeer(config.address(config.id()));
    Node node = new RaftGroupService("benchmark", self, options, server(config, options)).start();
    return new JraftEngine(node, machine);
  }

  /** Returns a server like SOFAJRaft's default one, which would listen on all addresses. */
  private static RpcServer server(ReplicaConfig config, NodeOptions options) {
    RpcServer server =
        new BoltRpcServer(
            new com.alipay.remoting.rpc.RpcServer(ReplicaConfig.HOST, config.port(), true));
    RaftRpcServerFactory.addRaftRequestProcessors(
        server,
        JRaftUtils.createExecutor("raft-rpc-", options.getRaftRpcThreadPoolSize()),
        JRaftUtils.createExecutor("cli-rpc-", options.getCliRpcThreadPoolSize()));
    return server;
  }

  @Override
  public boolean isLeader() {
    return machine.leader;
  }

  @Override
  public CompletableFuture<?> submit(byte[] command) {
    Call call = new Call();
    node.apply(new Task(ByteBuffer.wrap(command), call));
    return call;
  }

  /** The future of a command. The state machine completes it, or SOFAJRaft reports a failure. */
  private static final class Call extends CompletableFuture<Long> implements Closure {
    @Override
    public void run(Status status) {
      if (!status.isOk()) {
        completeExceptionally(new IllegalStateException(status.toString()));
      }
    }
  }

  private static final class Machine extends StateMachineAdapter {
    private final Register register;
    private volatile boolean leader;

    Machine(Register register) {
      this.register = register;
    }

    @Override
    public void onApply(Iterator entries) {
      while (entries.hasNext()) {
        // The log and the replicators share this buffer, so its position must not change.
        ByteBuffer data = entries.getData().duplicate();
        byte[] command = new byte[data.remaining()];
        data.get(command);
        long count = register.apply(command);
        if (entries.done() instanceof Call call) {
          call.complete(count);
        }
        entries.next();
      }
    }

    @Override
    public void onLeaderStart(long term) {
      leader = true;
    }

    @Override
    public void onLeaderStop(Status status) {
      leader = false;
    }
  }
}
