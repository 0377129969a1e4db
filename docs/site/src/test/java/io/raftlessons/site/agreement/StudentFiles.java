package io.raftlessons.site.agreement;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.Trees;
import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.course.exercise.ExerciseMethod;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.course.exercise.StudentPart;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Writes the files of a student for a lesson. Each map has the texts by their paths. */
public final class StudentFiles {
  private final Lesson lesson;

  public StudentFiles(Lesson lesson) {
    this.lesson = lesson;
  }

  /** Returns the files before the first exercise. */
  public Map<String, String> starters() throws IOException {
    Map<String, String> files = new TreeMap<>();
    for (StudentPart part : StudentPart.of(lesson)) {
      files.put(part.file(), Starter.of(part));
    }
    return files;
  }

  /** Returns the files with the methods of the reference. */
  public Map<String, String> solution() throws IOException {
    Map<String, String> files = new TreeMap<>();
    for (StudentPart part : StudentPart.of(lesson)) {
      files.put(part.file(), Starter.solved(part, exercise -> true));
    }
    return files;
  }

  /**
   * Returns the solution, in which the methods of an exercise do nothing. Such a file makes many
   * assertions fail that no known bug reaches.
   */
  public Map<String, String> withEmpty(Assignment exercise) throws IOException {
    Map<String, String> files = solution();
    for (ExerciseMethod method : exercise.methods()) {
      String solution = String.join("\n", method.solution());
      String head = solution.substring(0, solution.indexOf(" {\n", solution.indexOf("@Override")));
      String empty = head + " {\n    return" + nothing(head, method.name()) + ";\n  }";
      files.computeIfPresent(method.part().file(), (path, text) -> text.replace(solution, empty));
    }
    return files;
  }

  /** Returns the default value that an empty method returns, as source text. */
  private static String nothing(String declaration, String name) {
    return switch (declaration.replaceFirst("(?s).* (\\S+) " + name + "\\(.*", "$1")) {
      case "void" -> "";
      case "boolean" -> " false";
      case "long", "int" -> " 0";
      default -> " null";
    };
  }

  /** Returns the known bugs that change a method of an exercise. */
  public List<Bug> bugs() throws IOException {
    List<Bug> bugs = new ArrayList<>();
    for (Bug bug : lesson.publicBugs()) {
      if (!changedBy(bug).isEmpty()) {
        bugs.add(bug);
      }
    }
    return bugs;
  }

  /** Returns the ids of the exercises whose solutions a bug changes. */
  Set<String> changedBy(Bug bug) throws IOException {
    Set<String> ids = new TreeSet<>();
    for (Assignment exercise : Assignment.of(lesson)) {
      for (ExerciseMethod method : exercise.methods()) {
        if (isIn(bug, method.part())
            && !mutant(bug, method.part()).contains(String.join("\n", method.solution()))) {
          ids.add(exercise.id());
        }
      }
    }
    return ids;
  }

  /** Returns the solution with one of the {@link #bugs} in it. */
  public Map<String, String> with(Bug bug) throws IOException {
    Map<String, String> files = solution();
    for (StudentPart part : StudentPart.of(lesson)) {
      if (isIn(bug, part)) {
        files.put(part.file(), merged(part, mutant(bug, part)));
      }
    }
    return files;
  }

  private static boolean isIn(Bug bug, StudentPart part) {
    return part.reference().endsWith(bug.file());
  }

  private static String mutant(Bug bug, StudentPart part) throws IOException {
    return bug.mutate(TextFile.readString(part.reference()));
  }

  /** Returns the student's class with the imports, the fields and the methods of a reference. */
  private static String merged(StudentPart part, String reference) throws IOException {
    String starter = Starter.of(part);
    Set<String> imports = new TreeSet<>();
    Stream.concat(starter.lines(), reference.lines())
        .filter(line -> line.startsWith("import "))
        .forEach(imports::add);
    List<String> constructors = new ArrayList<>();
    List<String> others = new ArrayList<>();
    JavacTask parser = MutantCompiler.parser("Reference.java", reference);
    CompilationUnitTree file = parser.parse().iterator().next();
    SourcePositions positions = Trees.instance(parser).getSourcePositions();
    for (Tree member : ((ClassTree) file.getTypeDecls().get(0)).getMembers()) {
      int from = (int) positions.getStartPosition(file, member);
      String code = "  " + reference.substring(from, (int) positions.getEndPosition(file, member));
      if (member instanceof MethodTree method && method.getReturnType() == null) {
        constructors.add(code.replaceFirst("Reference", "My"));
      } else if (!(member instanceof ClassTree)) {
        others.add(code);
      }
    }
    int header = starter.indexOf("public final class");
    int body = starter.indexOf('\n', header) + 1;
    // A bug may change the constructor. Of several constructors, the starter has the right one.
    return String.join(
        "\n\n",
        starter.substring(0, starter.indexOf('\n')),
        String.join("\n", imports),
        starter.substring(header, body)
            + (constructors.size() == 1
                ? constructors.get(0)
                : starter.substring(body, starter.lastIndexOf("\n}"))),
        String.join("\n\n", others) + "\n}\n");
  }
}
