package io.raftlessons.course.lab;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Opens a page in the user's browser. */
final class Browser {
  private Browser() {}

  /** Prints the address of a page, and opens the page if this machine has a desktop. */
  static void open(String address) {
    List<String> command = new ArrayList<>(opener(System.getProperty("os.name"), System.getenv()));
    boolean opened = !command.isEmpty() && start(command, address);
    System.out.println((opened ? "" : "Open this page in a browser: ") + address);
  }

  /** Returns the command that opens an address; empty if there is no desktop. */
  static List<String> opener(String system, Map<String, String> environment) {
    if (system.startsWith("Windows")) {
      // "cmd /c start" would interpret the characters & and % of the address.
      return List.of("rundll32", "url.dll,FileProtocolHandler");
    }
    if (system.startsWith("Mac")) {
      return List.of("open");
    }
    String display =
        environment.getOrDefault("DISPLAY", "") + environment.getOrDefault("WAYLAND_DISPLAY", "");
    return display.isEmpty() ? List.of() : List.of("xdg-open");
  }

  private static boolean start(List<String> command, String address) {
    command.add(address);
    try {
      new ProcessBuilder(command)
          .redirectOutput(Redirect.DISCARD)
          .redirectError(Redirect.INHERIT)
          .start();
      return true;
    } catch (IOException notInstalled) {
      return false;
    }
  }
}
