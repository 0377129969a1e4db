package io.raftlessons.site.interpreter;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the hosts on a JVM. For the browser, the bridge generates a class of the same name. */
public final class Hosts {
  private static volatile @Nullable Supplier<Host> factory;

  private Hosts() {}

  /** Sets the factory from which each new interpreter gets its host. */
  public static void install(Supplier<Host> hosts) {
    factory = hosts;
  }

  static Host create() {
    Supplier<Host> hosts = factory;
    if (hosts == null) {
      throw new IllegalStateException(
          "the interpreter has no host. Call Bridge.install on a JVM, or Bridge.write for TeaVM.");
    }
    return hosts.get();
  }
}
