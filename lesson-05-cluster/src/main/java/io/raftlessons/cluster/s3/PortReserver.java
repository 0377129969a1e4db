package io.raftlessons.cluster.s3;

import io.raftlessons.cluster.config.NodePorts;
import io.raftlessons.cluster.config.NodePorts.Reservation;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;

/** Reserves the {@link NodePorts} during each request to S3, which may open connections. */
record PortReserver(NodePorts ports) implements ExecutionInterceptor {
  private static final ExecutionAttribute<Reservation> RESERVATION =
      new ExecutionAttribute<>("ReservedNodePorts");

  @Override
  public void beforeTransmission(Context.BeforeTransmission context, ExecutionAttributes request) {
    release(request); // The SDK calls this method again for each retry.
    request.putAttribute(RESERVATION, ports.reserve());
  }

  @Override
  public void afterExecution(Context.AfterExecution context, ExecutionAttributes request) {
    release(request);
  }

  @Override
  public void onExecutionFailure(Context.FailedExecution context, ExecutionAttributes request) {
    release(request);
  }

  private static void release(ExecutionAttributes request) {
    request.getOptionalAttribute(RESERVATION).ifPresent(Reservation::close);
  }
}
