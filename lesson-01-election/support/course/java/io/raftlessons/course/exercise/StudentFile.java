package io.raftlessons.course.exercise;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.Trees;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.bugs.MutantCompiler;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the places in a student's file where code can be added.
 *
 * @param text the whole file
 * @param importsEnd the position after the last import, or after the package
 * @param classEnd the position of the brace that ends the class
 * @param extendsReference whether the class inherits from the reference. The classes of version
 *     0.2.0 do not
 * @param methods the names of the methods that the class declares
 */
record StudentFile(
    String text, int importsEnd, int classEnd, boolean extendsReference, Set<String> methods) {
  /**
   * Parses a file.
   *
   * @throws UsageException if the file does not contain the class, or not its package
   */
  static StudentFile parse(StudentPart part, String text) throws IOException {
    JavacTask task = MutantCompiler.parser(part.file(), text);
    CompilationUnitTree unit = task.parse().iterator().next();
    SourcePositions positions = Trees.instance(task).getSourcePositions();
    String inPackage = part.type().replaceFirst("\\.\\w+$", "");
    for (Tree type : unit.getTypeDecls()) {
      if (type instanceof ClassTree found
          && found.getSimpleName().contentEquals(part.name())
          && String.valueOf(unit.getPackageName()).equals(inPackage)) {
        Tree last = unit.getPackage();
        for (ImportTree imported : unit.getImports()) {
          last = imported;
        }
        Set<String> methods = new TreeSet<>();
        for (Tree member : found.getMembers()) {
          if (member instanceof MethodTree method) {
            methods.add(method.getName().toString());
          }
        }
        return new StudentFile(
            text,
            (int) positions.getEndPosition(unit, last),
            (int) positions.getEndPosition(unit, found) - 1,
            found.getExtendsClause() != null,
            methods);
      }
    }
    throw new UsageException(
        "%s.java must begin with 'package %s;' and contain the class %s"
            .formatted(part.name(), inPackage, part.name()));
  }

  /**
   * Returns the file with more code, in lines that end like those of the file.
   *
   * @param imports import lines, of which the file may already contain some
   * @param members lines that are added at the end of the class
   */
  String with(Set<String> imports, List<String> members) {
    String lineEnd = TextFile.lineEnd(text);
    StringBuilder missing = new StringBuilder();
    imports.stream()
        .filter(line -> !text.contains(line))
        .forEach(line -> missing.append(lineEnd).append(line));
    boolean first = text.substring(0, importsEnd).stripTrailing().matches("(?s).*package [^;]*;");
    return text.substring(0, importsEnd)
        + (first && missing.length() > 0 ? lineEnd : "")
        + missing
        + text.substring(importsEnd, classEnd)
        + lineEnd
        + String.join(lineEnd, members)
        + lineEnd
        + text.substring(classEnd);
  }
}
