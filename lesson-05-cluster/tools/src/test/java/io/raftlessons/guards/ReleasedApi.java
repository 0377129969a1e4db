package io.raftlessons.guards;

import com.google.common.collect.Iterables;
import japicmp.cmp.ClassesComparator;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.cmp.JarArchiveComparatorOptions.ClassPathMode;
import japicmp.compat.CompatibilityChanges;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiField;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.jar.JarFile;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.CtMethod;
import javassist.Modifier;
import javassist.NotFoundException;
import javassist.bytecode.AttributeInfo;
import javassist.bytecode.MethodInfo;
import javassist.bytecode.MethodParametersAttribute;

/**
 * The promised classes of the last release, and their comparison with the compiled classes by <a
 * href="https://siom79.github.io/japicmp/">japicmp</a>.
 *
 * <p>{@code released/api-VERSION.jar} contains these classes without their code. {@link
 * ReleasedApiWriter} writes that file.
 */
final class ReleasedApi {
  static final String ROOT = "io.raftlessons.";
  static final Path DIRECTORY =
      Repository.root().resolve("lesson-05-cluster/src/test/resources/released");

  /** A new field of a message. Only generated classes implement the interface that shows it. */
  private static final String NEW_FIELD = ".*wire\\..*OrBuilder#.* METHOD_ADDED_TO_INTERFACE";

  private final JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
  private final JarArchiveComparator comparator;
  private final Path jar;

  /** Prepares a comparison with this JVM's classes. */
  ReleasedApi() throws IOException {
    jar = lastFile();
    List<String> today = List.of(System.getProperty("java.class.path").split(File.pathSeparator));
    options.setClassPathMode(ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    options.setOldClassPath(Stream.concat(Stream.of(jar.toString()), today.stream()).toList());
    options.setNewClassPath(today);
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.setNoAnnotations(true);
    comparator = new JarArchiveComparator(options);
  }

  static Path lastFile() throws IOException {
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(DIRECTORY, "api-*.jar")) {
      return Iterables.getOnlyElement(jars);
    }
  }

  /** Returns the names of the released classes, without {@link #ROOT}. */
  List<String> names() throws IOException {
    try (JarFile classes = new JarFile(jar.toFile())) {
      return classes.stream()
          .map(entry -> entry.getName().replace('/', '.'))
          .map(name -> name.substring(ROOT.length(), name.length() - ".class".length()))
          .toList();
    }
  }

  /** Returns a released class. A test may change it before the comparison. */
  CtClass released(String name) throws NotFoundException {
    return comparator.getOldClassPool().get(ROOT + name);
  }

  /**
   * Returns one line for each way in which programs that use these released classes would break.
   */
  List<String> problems(Collection<String> names) throws NotFoundException {
    List<CtClass> released = new ArrayList<>();
    List<CtClass> today = new ArrayList<>();
    for (String name : names) {
      released.add(released(name));
      CtClass type = comparator.getNewClassPool().getOrNull(ROOT + name);
      if (type != null) {
        today.add(type);
      }
    }
    ClassesComparator classes = new ClassesComparator(comparator, options);
    classes.compare(released, today);
    new CompatibilityChanges(comparator, options).evaluate(classes.getClasses());
    List<String> problems = new ArrayList<>();
    for (JApiClass type : classes.getClasses()) {
      String name = type.getFullyQualifiedName().substring(ROOT.length());
      add(problems, name, type);
      if (isInternal(type.getNewClass())) {
        problems.add(name + " DECLARED_INTERNAL");
      }
      add(problems, name, type.getSuperclass());
      type.getInterfaces().forEach(part -> add(problems, name, part));
      type.getConstructors().forEach(part -> add(problems, name + " constructor", part));
      type.getMethods().forEach(part -> add(problems, name + "#" + part.getName(), part));
      for (JApiField field : type.getFields()) {
        add(problems, name + "#" + field.getName(), field);
        if (hasNewValue(field)) {
          problems.add(name + "#" + field.getName() + " CONSTANT_CHANGED");
        }
      }
      if (type.getOldClass().isPresent()
          && type.getNewClass().isPresent()
          && cases(type.getNewClass().get()) > cases(type.getOldClass().get())) {
        problems.add(name + " CASE_ADDED");
      }
      if (type.getOldClass().isPresent() && type.getNewClass().isPresent()) {
        for (String method : lostInheritance(type.getOldClass().get(), type.getNewClass().get())) {
          problems.add(name + "#" + method + " INHERITED_METHOD_REMOVED");
        }
        List<String> components = components(type.getOldClass().get());
        if (!components.isEmpty() && !components.equals(components(type.getNewClass().get()))) {
          problems.add(name + " COMPONENTS_CHANGED from " + components);
        }
      }
    }
    return problems;
  }

  /**
   * Returns the names of the public methods that a class no longer inherits or declares. japicmp
   * reports them only for the superclass, whose removal may be a deliberate break.
   */
  private static List<String> lostInheritance(CtClass released, CtClass today) {
    List<String> present =
        Stream.of(today.getMethods())
            .filter(method -> Modifier.isPublic(method.getModifiers()))
            .map(method -> method.getName() + method.getSignature())
            .toList();
    return Stream.of(released.getMethods())
        .filter(method -> Modifier.isPublic(method.getModifiers()))
        .filter(method -> method.getDeclaringClass() != released)
        .filter(method -> !method.getDeclaringClass().isInterface())
        .filter(method -> !present.contains(method.getName() + method.getSignature()))
        .map(CtMethod::getName)
        .toList();
  }

  private static boolean isInternal(Optional<CtClass> type) {
    return type.isPresent() && PromisedTypes.isInternal(type.get());
  }

  private static void add(List<String> problems, String name, JApiCompatibility part) {
    part.getCompatibilityChanges().stream()
        .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
        .map(change -> name + " " + change.getType())
        .filter(problem -> !problem.matches(NEW_FIELD))
        .forEach(problems::add);
  }

  /**
   * Returns the names of a record's components in their order, on which record patterns and JSON
   * libraries rely. Returns an empty list for other classes.
   */
  private static List<String> components(CtClass type) {
    AttributeInfo record = type.getClassFile2().getAttribute("Record");
    int count = record == null ? 0 : ByteBuffer.wrap(record.get()).getShort();
    if (count == 0) {
      return List.of();
    }
    // Javassist does not preserve the names in that attribute. The canonical constructor has them.
    for (MethodInfo method : type.getClassFile2().getMethods()) {
      if (method.isConstructor()
          && method.getAttribute(MethodParametersAttribute.tag)
              instanceof MethodParametersAttribute names
          && names.size() == count) {
        return IntStream.range(0, count)
            .mapToObj(i -> method.getConstPool().getUtf8Info(names.name(i)))
            .toList();
      }
    }
    throw new IllegalStateException(type.getName() + " has no canonical constructor");
  }

  /** Returns whether a constant has another value, such as the number of a message's field. */
  private static boolean hasNewValue(JApiField field) {
    return field.getOldFieldOptional().isPresent()
        && field.getNewFieldOptional().isPresent()
        && !Objects.equals(
            field.getOldFieldOptional().get().getConstantValue(),
            field.getNewFieldOptional().get().getConstantValue());
  }

  /**
   * Returns the number of constants of an enum, or of permitted subclasses of a sealed type. A
   * program's {@code switch} may list them all. Only the project's nodes do so for messages and
   * effects, so the result for these is 0.
   */
  private static long cases(CtClass type) {
    if (type.getName().matches(".*(\\.wire\\..*|Effect)")) {
      return 0;
    }
    AttributeInfo permitted = type.getClassFile2().getAttribute("PermittedSubclasses");
    return permitted != null
        ? ByteBuffer.wrap(permitted.get()).getShort()
        : Stream.of(type.getFields())
            .filter(field -> (field.getModifiers() & Modifier.ENUM) != 0)
            .count();
  }
}
