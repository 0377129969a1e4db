package io.raftlessons.cluster.services.monitor;

import io.raftlessons.cluster.services.machine.Invocation;
import java.util.Comparator;

/** The name of a handler, without the key of an object. Metrics use it as their labels. */
public record HandlerName(String service, String handler) implements Comparable<HandlerName> {
  /** Stands for all handlers beyond the limit of a metric. */
  public static final HandlerName OTHER = new HandlerName("other", "other");

  private static final Comparator<HandlerName> ORDER =
      Comparator.comparing(HandlerName::service).thenComparing(HandlerName::handler);

  static HandlerName of(Invocation call) {
    return new HandlerName(call.state().getService(), call.state().getHandler());
  }

  @Override
  public int compareTo(HandlerName other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return service + "/" + handler;
  }
}
