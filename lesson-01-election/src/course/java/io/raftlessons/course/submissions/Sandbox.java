package io.raftlessons.course.submissions;

import java.io.IOException;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;

/**
 * Isolates the JVM of a submission with Linux namespaces. The JVM then has no network, cannot write
 * to the file system, and sees no other process. If the machine allows only some of these
 * restrictions, the sandbox uses those.
 *
 * @param wrapper the command that runs another command in isolation; empty if no isolation is
 *     possible
 * @param hasNoNetwork whether a submission has no access to a network
 */
public record Sandbox(List<String> wrapper, boolean hasNoNetwork) {
  private static final List<String> ALL =
      List.of(
          "unshare",
          "-rnmp",
          "--fork",
          "--kill-child",
          "--mount-proc",
          "sh",
          "-c",
          "mount -o remount,bind,ro / && exec \"$@\"",
          "sh");
  private static final List<String> NETWORK = List.of("unshare", "-rn");

  public Sandbox {
    wrapper = List.copyOf(wrapper);
  }

  /** Returns the strongest sandbox that this machine allows. */
  public static Sandbox best() throws InterruptedException {
    if (works(ALL)) {
      return new Sandbox(ALL, true);
    }
    return works(NETWORK) ? new Sandbox(NETWORK, true) : new Sandbox(List.of(), isOffline());
  }

  /** Returns whether this machine has no network, like a container that was started without one. */
  private static boolean isOffline() {
    try {
      for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
        if (each.isUp() && !each.isLoopback()) {
          return false;
        }
      }
      return true;
    } catch (SocketException e) {
      return false; // assume that there is a network
    }
  }

  private static boolean works(List<String> wrapper) throws InterruptedException {
    List<String> command = new java.util.ArrayList<>(wrapper);
    command.add("true");
    try {
      return new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start()
              .waitFor()
          == 0;
    } catch (IOException e) {
      return false; // the command unshare does not exist
    }
  }

  /** Returns the first line of a report, which says how submissions are isolated. */
  public String inWords() {
    if (!hasNoNetwork) {
      return "NETWORK NOT ISOLATED: unshare -rn is not allowed here";
    }
    return wrapper.size() > NETWORK.size()
        ? "Submissions ran without a network, and could not write files."
        : "Submissions ran without a network.";
  }
}
