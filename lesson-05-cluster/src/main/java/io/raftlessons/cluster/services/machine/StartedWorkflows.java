package io.raftlessons.cluster.services.machine;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.idempotency.KeyTable;
import io.raftlessons.cluster.services.ServiceDirectory;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.FrameDecoder;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.CallCommand;
import io.raftlessons.cluster.services.protocol.wire.OneWayCallCommand;
import io.raftlessons.cluster.services.wire.Handler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The workflows that all partitions of one node know. A partition cannot see whether a call starts
 * or joins the workflow of another partition, so its leader looks that up here. Immutable.
 *
 * @param keys the keys of each place
 */
record StartedWorkflows(ServiceDirectory directory, Placement placement, List<KeyTable> keys) {
  static final StartedWorkflows NONE =
      new StartedWorkflows(ServiceDirectory.EMPTY, Placement.NONE, List.of());

  /** Returns whether the messages of a handler call workflows, and all of these have started. */
  boolean areOnlyJoinedBy(ByteString messages) {
    List<ObjectId> called;
    try {
      called = calledWorkflows(messages);
    } catch (IOException e) {
      return false; // The bytes continue a long message, which may start a workflow.
    }
    return !called.isEmpty() && called.stream().allMatch(this::hasStarted);
  }

  private List<ObjectId> calledWorkflows(ByteString messages) throws IOException {
    List<ObjectId> called = new ArrayList<>();
    for (Frame frame : new FrameDecoder().take(messages)) {
      if (frame.type() == MessageType.CALL) {
        CallCommand call = CallCommand.parseFrom(frame.content());
        if (isRun(call.getServiceName(), call.getHandlerName())) {
          called.add(new ObjectId(call.getServiceName(), call.getKey()));
        }
      } else if (frame.type() == MessageType.ONE_WAY_CALL) {
        OneWayCallCommand send = OneWayCallCommand.parseFrom(frame.content());
        if (isRun(send.getServiceName(), send.getHandlerName())) {
          called.add(new ObjectId(send.getServiceName(), send.getKey()));
        }
      }
    }
    return called;
  }

  private boolean isRun(String service, String handler) {
    return directory
        .handler(service, handler)
        .filter(found -> found.getType() == Handler.Type.WORKFLOW)
        .isPresent();
  }

  private boolean hasStarted(ObjectId workflow) {
    CallKey key = CallKey.ofWorkflow(workflow);
    KeyTable table = keys.get(Place.of(placement.of(key)).number());
    return new CallKeys(placement, table).find(key) != null;
  }
}
