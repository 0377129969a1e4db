package io.raftlessons.guards;

import io.raftlessons.runtime.Internal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javassist.ClassPool;
import javassist.CtBehavior;
import javassist.CtClass;
import javassist.CtField;
import javassist.CtMember;
import javassist.Modifier;
import javassist.NotFoundException;
import javassist.bytecode.ExceptionsAttribute;

/**
 * Finds the types that a version promises: those that its {@link UserDocs} name, and those in their
 * signatures. A nested class belongs to its outer class, unless it is {@link Internal}.
 */
final class PromisedTypes {
  /**
   * The simulators and the cluster's key-value machine. Their classes have names such as {@code
   * Check} and {@code Request}, which pages use for other things, so only a qualified name counts.
   */
  private static final Pattern NEEDS_QUALIFIED_NAME =
      Pattern.compile(".*\\.(sim|history|keyvalue)\\..*");

  /** The top-level class of each of our types in a descriptor or a generic signature. */
  private static final Pattern OUR_TYPE = Pattern.compile("io[./]raftlessons[./][\\w./]+");

  private final ClassPool pool = new ClassPool(true);
  private final Set<String> names = new TreeSet<>();

  /** Reads the classes of jars or directories. They take precedence over those of this JVM. */
  PromisedTypes(Collection<Path> locations) throws IOException, NotFoundException {
    for (Path location : locations) {
      pool.insertClassPath(location.toString());
      for (String file : filesIn(location)) {
        if (file.endsWith(".class")) {
          names.add(file.substring(0, file.length() - ".class".length()).replace('/', '.'));
        }
      }
    }
  }

  private static List<String> filesIn(Path location) throws IOException {
    if (Files.isDirectory(location)) {
      try (Stream<Path> files = Files.walk(location)) {
        return files.map(file -> location.relativize(file).toString().replace('\\', '/')).toList();
      }
    }
    try (JarFile jar = new JarFile(location.toFile())) {
      return jar.stream().map(JarEntry::getName).toList();
    }
  }

  /** Returns the public top-level classes. */
  List<CtClass> publicClasses() throws NotFoundException {
    List<CtClass> classes = new ArrayList<>();
    for (String name : names) {
      if (!name.contains("$") && isVisible(pool.get(name).getModifiers())) {
        classes.add(pool.get(name));
      }
    }
    return classes;
  }

  /**
   * Returns the promised top-level classes by name, each with the reason for the promise. The
   * result includes internal classes, which contradict the docs, but not their signatures.
   */
  Map<String, String> reasons(UserDocs docs) throws NotFoundException {
    Map<String, String> reasons = new TreeMap<>();
    List<CtClass> queue = new ArrayList<>();
    for (CtClass type : publicClasses()) {
      String name = type.getName();
      String word = NEEDS_QUALIFIED_NAME.matcher(name).matches() ? name : type.getSimpleName();
      docs.fileThatNames(word).ifPresent(file -> reasons.put(name, "named in " + file));
      if (reasons.containsKey(name)) {
        queue.add(type);
      }
    }
    for (int i = 0; i < queue.size(); i++) {
      for (CtClass type : withNestedClasses(queue.get(i))) {
        for (String used : typesInSignatures(type)) {
          if (reasons.putIfAbsent(used, "in a signature of " + type.getName()) == null) {
            queue.add(pool.get(used));
          }
        }
      }
    }
    return reasons;
  }

  /** Returns the promised classes with their nested classes, in the order of their names. */
  List<CtClass> classes(UserDocs docs) throws NotFoundException {
    List<CtClass> classes = new ArrayList<>();
    for (String name : reasons(docs).keySet()) {
      classes.addAll(withNestedClasses(pool.get(name)));
    }
    return classes;
  }

  /** Returns a class and its visible nested classes, without any that is internal. */
  static List<CtClass> withNestedClasses(CtClass type) throws NotFoundException {
    if (isInternal(type)) {
      return List.of();
    }
    List<CtClass> classes = new ArrayList<>(List.of(type));
    for (CtClass nested : type.getDeclaredClasses()) {
      if (isVisible(nested.getModifiers())) {
        classes.addAll(withNestedClasses(nested));
      }
    }
    return classes;
  }

  /** Returns whether the class or its package has the annotation. */
  static boolean isInternal(CtClass type) {
    CtClass packageInfo = type.getClassPool().getOrNull(type.getPackageName() + ".package-info");
    return type.hasAnnotation(Internal.class)
        || (packageInfo != null && packageInfo.hasAnnotation(Internal.class));
  }

  static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  /** Returns our top-level classes among the supertypes of a class and in its visible members. */
  private static List<String> typesInSignatures(CtClass type) {
    List<String> signatures = new ArrayList<>(List.of(type.getClassFile2().getInterfaces()));
    signatures.add(type.getClassFile2().getSuperclass() + " " + type.getGenericSignature());
    for (CtField field : type.getDeclaredFields()) {
      signatures.add(signatureIfVisible(field));
    }
    for (CtBehavior method : type.getDeclaredBehaviors()) {
      signatures.add(signatureIfVisible(method));
      ExceptionsAttribute thrown = method.getMethodInfo2().getExceptionsAttribute();
      if (thrown != null && isVisible(method.getModifiers())) {
        signatures.addAll(List.of(thrown.getExceptions()));
      }
    }
    return OUR_TYPE
        .matcher(String.join(" ", signatures))
        .results()
        .map(name -> name.group().replace('/', '.'))
        .toList();
  }

  private static String signatureIfVisible(CtMember member) {
    return isVisible(member.getModifiers())
        ? member.getSignature() + " " + member.getGenericSignature()
        : "";
  }
}
