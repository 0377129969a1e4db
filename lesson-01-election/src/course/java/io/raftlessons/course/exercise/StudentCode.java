package io.raftlessons.course.exercise;

import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.H_NEWINVOKESPECIAL;
import static org.objectweb.asm.Opcodes.INVOKESPECIAL;
import static org.objectweb.asm.Opcodes.NEW;

import io.raftlessons.course.DoesNotCompileException;
import io.raftlessons.course.ExerciseId;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.compiler.MutantCompiler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;

/**
 * The compiled files of a student for one lesson. A method that the student has not written is
 * inherited from the reference. To replace a method by the reference's one, it is removed from the
 * class file.
 */
public final class StudentCode {
  /** The start of the message about files that do not compile. */
  public static final String BROKEN = "your files do not compile:";

  /**
   * The entries of the class path that a solution normally needs. The compiler opens every jar that
   * it sees, which takes half a second for all libraries of lesson 5.
   */
  private static final Pattern USUAL_LIBRARIES =
      Pattern.compile("lesson-0|protobuf-java|jspecify|slf4j-api");

  /** The last texts that were compiled, and their classes: a command needs them several times. */
  private record Compiled(Map<String, String> texts, Map<String, byte[]> classes) {}

  private static Compiled last = new Compiled(Map.of(), Map.of());

  private final List<Assignment> exercises;
  private final List<StudentPart> parts;
  private final Map<String, byte[]> classes = new TreeMap<>();

  /** The methods that the student has written, such as {@code MyElection.onVote}. */
  private final Set<String> written = new TreeSet<>();

  /** The methods of the reference that the student's code calls. */
  private final Set<String> called = new TreeSet<>();

  /** The classes of the reference that the student uses other than as the parent of a part. */
  private final Set<String> copied = new TreeSet<>();

  /** Each line of a method that belongs to an exercise, such as {@code MyElection:17}. */
  private final Map<String, String> lines = new TreeMap<>();

  private StudentCode(Lesson lesson) throws IOException {
    exercises = Assignment.of(lesson);
    parts = StudentPart.of(lesson);
  }

  /**
   * Compiles the files of a lesson without running them.
   *
   * @throws DoesNotCompileException if they do not compile
   */
  public static StudentCode compile(Lesson lesson) {
    try {
      Map<String, String> texts = new TreeMap<>();
      ExerciseFiles.in(lesson).forEach(file -> texts.put(file.pathInSources(), file.text()));
      StudentCode code = new StudentCode(lesson);
      Predicate<ExerciseId> replaced = StudentImplementation.replaced();
      Map<String, byte[]> compiled = compile(texts);
      for (StudentPart part : code.parts) {
        String file = part.name() + ".java";
        if (!compiled.containsKey(part.type())
            && texts.keySet().stream().anyMatch(path -> path.endsWith(file))) {
          throw new DoesNotCompileException(
              "%s%n%s has no class %s".formatted(BROKEN, file, part.type()));
        }
      }
      compiled.forEach((name, bytes) -> code.classes.put(name, code.read(bytes, replaced)));
      return code;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static synchronized Map<String, byte[]> compile(Map<String, String> texts)
      throws IOException {
    if (!last.texts().equals(texts)) {
      try {
        last = compile(texts, entry -> USUAL_LIBRARIES.matcher(entry).find());
      } catch (DoesNotCompileException mayNeedAnotherLibrary) {
        last = compile(texts, entry -> true);
      }
    }
    return last.classes();
  }

  private static Compiled compile(Map<String, String> texts, Predicate<String> libraries)
      throws IOException {
    try (MutantCompiler compiler = new MutantCompiler(libraries)) {
      return new Compiled(
          texts,
          compiler.compile(texts, errors -> new DoesNotCompileException(BROKEN + "\n" + errors)));
    }
  }

  /** Returns the class files by the names of the classes. */
  public Map<String, byte[]> classes() {
    return classes;
  }

  /** Returns the classes of the reference that the student's code creates; usually empty. */
  public Set<String> copied() {
    return copied;
  }

  /** Returns the exercises that the student has not written, in all lessons that are tested. */
  public static Set<String> allOpen() throws IOException {
    String known = System.getProperty(StudentImplementation.OPEN);
    if (known != null) {
      return Set.of(known.split(","));
    }
    Set<String> open = new TreeSet<>();
    for (Lesson lesson : StudentImplementation.lessons()) {
      open.addAll(compile(lesson).open());
    }
    return open;
  }

  /** Returns the exercises that the student has not written. */
  public Set<String> open() {
    Set<String> open = new TreeSet<>();
    for (Assignment exercise : exercises) {
      if (!missing(exercise).isEmpty()) {
        open.add(exercise.id());
      }
    }
    return open;
  }

  /**
   * Returns a warning for each exercise that counts as not started, although the student's class
   * has one of its methods.
   */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    for (Assignment exercise : exercises) {
      List<String> missing = missing(exercise);
      Optional<String> ofSuper = missing.stream().filter(called::contains).findFirst();
      if (ofSuper.isPresent()) {
        warnings.add(
            "warning: exercise %s counts as not started, because your code calls super%s"
                .formatted(exercise.id(), ofSuper.get().substring(ofSuper.get().indexOf('.'))));
      } else if (!missing.isEmpty() && missing.size() < exercise.methods().size()) {
        warnings.add(
            "warning: exercise %s also needs %s"
                .formatted(exercise.id(), String.join(" and ", missing)));
      }
    }
    return warnings;
  }

  private List<String> missing(Assignment exercise) {
    return exercise.methods().stream()
        .map(ExerciseMethod::toString)
        .filter(method -> !written.contains(method) || called.contains(method))
        .toList();
  }

  /** Returns the exercise that contains a line, such as {@code MyElection:17}. */
  public Optional<ExerciseId> exerciseAt(String line) {
    return Optional.ofNullable(lines.get(line)).map(ExerciseId::of);
  }

  private byte[] read(byte[] bytes, Predicate<ExerciseId> replaced) {
    ClassReader reader = new ClassReader(bytes);
    ClassWriter writer = new ClassWriter(reader, 0);
    reader.accept(new Scan(writer, replaced), 0);
    return writer.toByteArray();
  }

  /** Notes what a class contains, and removes the methods that the reference replaces. */
  private final class Scan extends ClassVisitor {
    private final Predicate<ExerciseId> replaced;
    private String simpleName = "";

    /** The part that this class is; null for the student's other classes. */
    private @Nullable StudentPart part;

    /** Whether the class inherits the reference's methods. */
    private boolean inherits;

    Scan(ClassVisitor next, Predicate<ExerciseId> replaced) {
      super(ASM9, next);
      this.replaced = replaced;
    }

    @Override
    public void visit(
        int version,
        int access,
        String name,
        @Nullable String signature,
        String parent,
        String[] of) {
      simpleName = name.substring(name.lastIndexOf('/') + 1);
      part =
          parts.stream()
              .filter(mine -> mine.type().equals(name.replace('/', '.')))
              .findFirst()
              .orElse(null);
      inherits = part != null && part.solution().equals(parent.replace('/', '.'));
      if (!inherits) {
        created(parent); // another class with the solutions
        exercises.stream()
            .flatMap(exercise -> exercise.methods().stream())
            .filter(method -> method.part().equals(part))
            .forEach(method -> written.add(method.toString()));
      }
      super.visit(version, access, name, signature, parent, of);
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
        int access, String name, String descriptor, @Nullable String signature, String[] thrown) {
      for (Assignment exercise : exercises) {
        for (ExerciseMethod method : exercise.methods()) {
          if (inherits
              && method.part().equals(part)
              && method.name().equals(name)
              && method.descriptors().contains(descriptor)) {
            written.add(method.toString());
            return new Body(
                replaced.test(ExerciseId.of(exercise.id()))
                    ? null
                    : super.visitMethod(access, name, descriptor, signature, thrown),
                exercise.id());
          }
        }
      }
      return new Body(super.visitMethod(access, name, descriptor, signature, thrown), "");
    }

    private void created(String type) {
      String name = type.replace('/', '.');
      if (parts.stream().anyMatch(mine -> mine.solution().equals(name))) {
        copied.add(name);
      }
    }

    private final class Body extends MethodVisitor {
      private final String exercise;

      Body(@Nullable MethodVisitor next, String exercise) {
        super(ASM9, next);
        this.exercise = exercise;
      }

      @Override
      public void visitLineNumber(int line, Label start) {
        if (!exercise.isEmpty()) {
          lines.put(simpleName.replaceFirst("\\$.*", "") + ":" + line, exercise);
        }
        super.visitLineNumber(line, start);
      }

      @Override
      public void visitTypeInsn(int opcode, String type) {
        if (opcode == NEW) {
          created(type);
        }
        super.visitTypeInsn(opcode, type);
      }

      @Override
      public void visitInvokeDynamicInsn(
          String name, String descriptor, Handle bootstrap, Object... arguments) {
        for (Object argument : arguments) {
          if (argument instanceof Handle handle && handle.getTag() == H_NEWINVOKESPECIAL) {
            created(handle.getOwner());
          }
        }
        super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
      }

      @Override
      public void visitMethodInsn(
          int opcode, String owner, String name, String descriptor, boolean isInterface) {
        if (opcode == INVOKESPECIAL && owner.matches(".*/Reference\\w+")) {
          called.add(owner.replaceFirst(".*/Reference", "My") + "." + name);
        }
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
      }
    }
  }
}
