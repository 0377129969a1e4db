package io.raftlessons.site.worker;

import io.raftlessons.course.Json;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import org.teavm.jso.JSBody;

/** Sends progress and output from a Web Worker to the page, and converts the page's data. */
public final class Page {
  private Page() {}

  /** Reports the progress of a grading to the page. Each report resets the page's watchdog. */
  public static void progress(Map<String, Object> progress) {
    callProgress(Json.text(progress));
  }

  /** Shows what the student's code has printed during a play. */
  @JSBody(params = "text", script = "globalThis.printed(text);")
  public static native void printed(String text);

  @JSBody(params = "json", script = "globalThis.progress(json);")
  private static native void callProgress(String json);

  /** Decodes the class files that the page has received from the compiler. */
  public static Map<String, byte[]> classes(String[] names, String[] base64) {
    Map<String, byte[]> classes = new TreeMap<>();
    for (int i = 0; i < names.length; i++) {
      classes.put(names[i], Base64.getDecoder().decode(base64[i]));
    }
    return classes;
  }

  /**
   * Returns an error in the format of the compiler's errors.
   *
   * @param file the path of the file, or only its name
   * @param files the paths of the student's files
   */
  public static Map<String, Object> error(String file, int line, String message, String[] files) {
    String path = file;
    for (String each : files) {
      path = each.endsWith("/" + file) ? each : path;
    }
    return Map.of("file", path, "line", line, "from", -1, "to", -1, "message", message);
  }
}
