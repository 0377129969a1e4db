package io.raftlessons.sim;

import io.raftlessons.core.Electorate;
import io.raftlessons.core.Part;
import io.raftlessons.core.Step;
import io.raftlessons.election.Election;
import io.raftlessons.election.ReferenceElection;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Parts that break one rule. These parts are made from the reference classes, and the simulator and
 * the exploration must detect them.
 */
public final class BrokenParts {
  private BrokenParts() {}

  /** Every server considers itself a quorum. */
  public static final Election.Factory ALONE =
      (config, log, electorate, gate, random) ->
          new ReferenceElection(
              config, log, Electorate.fixed(List.of(config.localId())), gate, random);

  /** Half of the servers are a quorum. */
  public static final Election.Factory HALF =
      (config, log, electorate, gate, random) ->
          new ReferenceElection(
              config, log, new Quorum(electorate, electorate.members().size() / 2), gate, random);

  /** Votes are sent before they are on disk. */
  public static final Election.Factory HASTY_VOTES =
      (config, log, electorate, gate, random) ->
          changed(
              Election.class,
              new ReferenceElection(config, log, electorate, gate, random),
              step -> sendingNow(step, BodyCase.REQUEST_VOTE_REPLY));

  /** A server votes for every candidate that asks. */
  public static final Election.Factory MANY_VOTES =
      (config, log, electorate, gate, random) ->
          changed(
              Election.class,
              new ReferenceElection(config, log, electorate, gate, random),
              BrokenParts::forgettingVotes);

  /** An electorate in which any group of this number of servers is a quorum. */
  public record Quorum(Electorate all, int servers) implements Electorate {
    @Override
    public SortedSet<String> members() {
      return all.members();
    }

    @Override
    public boolean votes(String id) {
      return all.votes(id);
    }

    @Override
    public boolean isQuorum(Predicate<String> has) {
      return members().stream().filter(has).count() >= servers;
    }
  }

  /** Returns a part that receives a changed step in each call. */
  public static <P extends Part> P changed(Class<P> type, P part, UnaryOperator<Step> change) {
    return proxy(
        type,
        interfacesOf(part.getClass()),
        (method, arguments) -> {
          for (int i = 0; i < arguments.length; i++) {
            if (arguments[i] instanceof Step step) {
              arguments[i] = change.apply(step);
            }
          }
          return invoke(method, part, arguments);
        });
  }

  /**
   * Returns a part in which all methods with one name are replaced.
   *
   * @param answer receives the arguments and returns the result; it may call the original part
   */
  public static <P> P answering(
      Class<P> type, P part, String name, Function<Object[], @Nullable Object> answer) {
    return proxy(
        type,
        interfacesOf(part.getClass()),
        (method, arguments) ->
            method.getName().equals(name)
                ? answer.apply(arguments)
                : invoke(method, part, arguments));
  }

  /** Returns a step that sends messages of this kind without waiting for the disk. */
  public static Step sendingNow(Step step, BodyCase kind) {
    return proxy(
        Step.class,
        new Class<?>[] {Step.class},
        (method, arguments) -> {
          if (method.getName().equals("sendAfterSync")
              && arguments[1] instanceof Envelope.Builder body
              && body.getBodyCase() == kind) {
            step.sendNow((String) arguments[0], body);
            return null;
          }
          return invoke(method, step, arguments);
        });
  }

  private static Step forgettingVotes(Step step) {
    return proxy(
        Step.class,
        new Class<?>[] {Step.class},
        (method, arguments) -> {
          if (method.getName().equals("votedFor")) {
            return "";
          }
          if (method.getName().equals("voteFor") && !step.votedFor().isEmpty()) {
            return null;
          }
          return invoke(method, step, arguments);
        });
  }

  private interface Call {
    @Nullable Object made(Method method, Object[] arguments) throws Throwable;
  }

  /** Returns the interfaces of a class and of its superclasses. */
  private static Class<?>[] interfacesOf(Class<?> part) {
    Set<Class<?>> interfaces = new LinkedHashSet<>();
    for (Class<?> c = part; c != null; c = c.getSuperclass()) {
      interfaces.addAll(List.of(c.getInterfaces()));
    }
    return interfaces.toArray(Class<?>[]::new);
  }

  private static <T> T proxy(Class<T> type, Class<?>[] interfaces, Call call) {
    InvocationHandler handler =
        (proxy, method, arguments) ->
            call.made(method, arguments == null ? new Object[0] : arguments);
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), interfaces, handler));
  }

  private static @Nullable Object invoke(Method method, Object target, Object[] arguments)
      throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
