package io.raftlessons.cluster.services.machine;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.AttemptStart;
import io.raftlessons.cluster.services.ServiceCommands;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.End;
import io.raftlessons.cluster.services.protocol.wire.OutputCommand;
import io.raftlessons.cluster.services.protocol.wire.Value;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.InvokeHeader;
import io.raftlessons.cluster.services.wire.Lead;
import io.raftlessons.cluster.services.wire.PutDeployment;
import io.raftlessons.cluster.services.wire.Service;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.Told;

/**
 * Applies one call to a machine of its own, so that the JVM loads the classes that the first call
 * of a client needs. The machine is only in memory, and no service is contacted.
 */
public final class WarmUp {
  private static final String NAME = "WarmUp";
  private static final long EPOCH = 1;

  private final ServiceMachine machine =
      new ServiceMachine(Limits.defaults(), new ReferenceSuspensionRules());

  private WarmUp() {}

  /** Returns whether the call has ended, so that it has passed through all its steps. */
  public static boolean run() {
    WarmUp warmUp = new WarmUp();
    warmUp.register();
    return warmUp.call();
  }

  private void register() {
    Service.Builder service =
        Service.newBuilder()
            .setName(NAME)
            .setType(Service.Type.SERVICE)
            .addHandlers(Handler.newBuilder().setName(NAME));
    PutDeployment.Builder put =
        PutDeployment.newBuilder()
            .setDeployment(Deployment.newBuilder().setId(NAME).addServices(service))
            .setLimits(Limits.NEWEST);
    apply(ServiceCommand.newBuilder().setPutDeployment(put));
    apply(ServiceCommand.newBuilder().setEpoch(EPOCH).setLead(Lead.getDefaultInstance()));
  }

  private boolean call() {
    String id = InvocationIds.create(NAME, "", new byte[InvocationIds.UNIQUE_BYTES]);
    Invoke.Builder invoke =
        Invoke.newBuilder()
            .setId(id)
            .setService(NAME)
            .setHandler(NAME)
            .addHeaders(InvokeHeader.newBuilder().setKey(NAME));
    apply(ServiceCommand.newBuilder().setInvoke(invoke));
    AttemptStart start = machine.start(id).orElseThrow();

    OutputCommand output = OutputCommand.newBuilder().setValue(Value.newBuilder()).build();
    ByteString frames =
        Frame.of(MessageType.OUTPUT, output)
            .toBytes()
            .concat(Frame.of(MessageType.END, End.getDefaultInstance()).toBytes());
    Told.Builder told =
        Told.newBuilder()
            .setId(id)
            .setAttempt(1)
            .setKnownEntries(start.journalSize())
            .setFrames(frames);
    apply(ServiceCommand.newBuilder().setEpoch(EPOCH).setTold(told));
    return !machine.isRunning(id);
  }

  private void apply(ServiceCommand.Builder command) {
    machine.apply(ServiceCommands.decode(ServiceCommands.encode(command.build())).orElseThrow(), 1);
  }
}
