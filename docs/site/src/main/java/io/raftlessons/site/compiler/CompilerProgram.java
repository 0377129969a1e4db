package io.raftlessons.site.compiler;

import io.raftlessons.course.Json;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.teavm.jso.JSExport;

/** The program {@code compiler}, which runs in a Web Worker. */
public final class CompilerProgram {
  /** The compiler for the latest signatures, or null before the page has sent any. */
  private static @Nullable StudentCompiler compiler;

  private CompilerProgram() {}

  /** Sets the signatures that later compilations use. */
  @JSExport
  public static void signatures(String base64) {
    compiler = new StudentCompiler(Base64.getDecoder().decode(base64));
  }

  /**
   * Compiles files, and returns {@code {errors: [{file, line, from, to, message}], classes:
   * {binaryName: base64}}} as JSON.
   *
   * @param names the paths of the files below the source root
   */
  @JSExport
  public static String compile(String[] names, String[] texts) {
    if (compiler == null) {
      throw new IllegalStateException("call signatures before compile");
    }
    Map<String, String> files = new TreeMap<>();
    for (int i = 0; i < names.length; i++) {
      files.put(names[i], texts[i]);
    }
    try {
      return json(compiler.compile(files));
    } catch (RuntimeException | StackOverflowError e) {
      String message =
          "The compiler of this page has failed ("
              + e.getMessage()
              + "). Undo your last change, or "
              + ErrorMessages.USE_LAB;
      CompileError error = new CompileError(names[0], 1, -1, -1, message);
      return json(new StudentCompiler.Result(List.of(error), Map.of()));
    }
  }

  private static String json(StudentCompiler.Result result) {
    List<Map<String, Object>> errors = new ArrayList<>();
    for (CompileError error : result.errors()) {
      errors.add(
          Map.of(
              "file", error.file(),
              "line", error.line(),
              "from", error.from(),
              "to", error.to(),
              "message", error.message()));
    }
    Map<String, String> classes = new TreeMap<>();
    result
        .classes()
        .forEach((name, file) -> classes.put(name, Base64.getEncoder().encodeToString(file)));
    return Json.text(Map.of("errors", errors, "classes", classes));
  }
}
