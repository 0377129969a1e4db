package io.raftlessons.docs;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** Finds the members of a Java file by name. The JDK's compiler parses the file. */
final class JavaSource {
  /** The first and last line of a member, counted from 1, without its Javadoc. */
  record Lines(int first, int last) {}

  private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

  /** Shared by all files, because it opens the JDK's own classes. */
  private static final StandardJavaFileManager FILES =
      COMPILER.getStandardFileManager(null, null, null);

  private static final Map<Path, JavaSource> READ = new TreeMap<>();

  private final List<String> lines;
  private final Map<String, List<Lines>> members = new TreeMap<>();

  /** The name of the top-level type; empty until the file is parsed. */
  private String typeName = "";

  private JavaSource(List<String> lines) {
    this.lines = lines;
  }

  /** Returns the parsed file. Each file is parsed once, because parsing takes most of the time. */
  static JavaSource of(Path file) throws IOException {
    JavaSource known = READ.get(file);
    if (known == null) {
      known = ofText(Files.readString(file));
      READ.put(file, known);
    }
    return known;
  }

  static JavaSource ofText(String text) throws IOException {
    JavaSource source = new JavaSource(text.lines().toList());
    JavaFileObject file =
        new SimpleJavaFileObject(URI.create("string:///Source.java"), JavaFileObject.Kind.SOURCE) {
          @Override
          public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
          }
        };
    // The empty processor path keeps javac from searching every library for plugins.
    List<String> options = List.of("-proc:none", "-processorpath", "");
    JavacTask task = (JavacTask) COMPILER.getTask(null, FILES, null, options, null, List.of(file));
    SourcePositions positions = Trees.instance(task).getSourcePositions();
    for (CompilationUnitTree unit : task.parse()) {
      unit.accept(source.new Members(unit, positions), "");
    }
    return source;
  }

  String typeName() {
    return typeName;
  }

  List<String> lines() {
    return lines;
  }

  /**
   * Returns the lines of a member.
   *
   * @param name name of a method, a field or a type, or {@code Type.name} for a member of a nested
   *     type. {@code name/2} is the overload with two parameters
   * @throws DocsException if the file has no such member, or more than one
   */
  Lines member(String name) {
    List<Lines> found = members.getOrDefault(name, List.of());
    if (found.size() != 1) {
      throw new DocsException(
          found.isEmpty() ? "no " + name : found.size() + " members are named " + name);
    }
    return found.get(0);
  }

  /**
   * Returns the unindented text of each member with a name, in the order of the file.
   *
   * @param name a member of the top-level type, or {@code Type.name}
   */
  List<String> textsOf(String name) {
    String qualified = name.contains(".") ? name : typeName + "." + name;
    return members.getOrDefault(qualified, List.of()).stream()
        .map(member -> lines.subList(member.first() - 1, member.last()))
        .map(text -> String.join("\n", text).stripIndent())
        .toList();
  }

  boolean has(String name) {
    return members.containsKey(name);
  }

  private final class Members extends TreeScanner<@Nullable Void, String> {
    private final CompilationUnitTree unit;
    private final SourcePositions positions;

    Members(CompilationUnitTree unit, SourcePositions positions) {
      this.unit = unit;
      this.positions = positions;
    }

    @Override
    public @Nullable Void visitClass(ClassTree type, String outer) {
      String name = type.getSimpleName().toString();
      if (outer.isEmpty()) {
        typeName = name;
      }
      add(outer, name, type);
      // Skip members of anonymous classes, because a page cannot name them.
      return name.isEmpty() ? null : super.visitClass(type, name);
    }

    @Override
    public @Nullable Void visitMethod(MethodTree method, String outer) {
      String name = method.getName().toString();
      add(outer, name, method);
      add(outer, name + "/" + method.getParameters().size(), method);
      return null;
    }

    @Override
    public @Nullable Void visitVariable(VariableTree field, String outer) {
      add(outer, field.getName().toString(), field);
      return null;
    }

    private void add(String outer, String name, Tree tree) {
      Lines where = new Lines(line(start(tree)), line(positions.getEndPosition(unit, tree) - 1));
      for (String key : List.of(name, outer + "." + name)) {
        members.computeIfAbsent(key, k -> new ArrayList<>()).add(where);
      }
    }

    private long start(Tree tree) {
      return positions.getStartPosition(unit, tree);
    }

    private int line(long position) {
      return (int) unit.getLineMap().getLineNumber(position);
    }
  }
}
