package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.catchIOException;

import java.net.InetAddress;
import java.net.Socket;

/** Provokes errors of the operating system, whose words depend on the machine's language. */
public final class SystemMessages {
  private SystemMessages() {}

  /** Returns this machine's words for "Connection refused". */
  public static String connectionRefused() {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    String message =
        catchIOException(() -> new Socket(loopback, FreePorts.next()).close()).getMessage();
    // Windows appends the name of the call that has failed.
    return message.replaceFirst(":.*", "");
  }
}
