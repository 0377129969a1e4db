package io.raftlessons.site.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;

/**
 * Reads classes by their internal names. The classes of the JDK are those of Java 25, also if a
 * later JDK builds the site, so that a solution from the browser also compiles with JDK 25.
 */
final class ClassFiles {
  private static final int RELEASE = 25;
  private static final Pattern MENTION = Pattern.compile("L((?:\\w+/)+[\\w$]+)[;<]");

  /** The files of the classes below {@code java/} in the module {@code java.base}. */
  private static final Map<String, Path> JAVA_BASE = findJavaBase();

  private static final Map<String, ClassNode> READ = new ConcurrentHashMap<>();

  private ClassFiles() {}

  /**
   * Reads the class with an internal name. The caller must not change the result. Methods of the
   * JDK have no code.
   */
  static ClassNode read(String name) {
    return READ.computeIfAbsent(name, ClassFiles::parse);
  }

  private static ClassNode parse(String name) {
    try {
      ClassNode type = new ClassNode();
      Path file = JAVA_BASE.get(name);
      if (file == null) {
        new ClassReader(name).accept(type, ClassReader.SKIP_FRAMES);
      } else {
        new ClassReader(Files.readAllBytes(file)).accept(type, ClassReader.SKIP_CODE);
      }
      return type;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the class " + name, e);
    }
  }

  /** Returns the names of the classes below {@code java/} in the module {@code java.base}. */
  static Set<String> javaBase() {
    return JAVA_BASE.keySet();
  }

  /** Returns the packages that the JDK exports, except for those of {@link #javaBase}. */
  static List<String> otherJdkPackages() {
    return ModuleFinder.ofSystem().findAll().stream()
        .flatMap(module -> module.descriptor().exports().stream())
        .filter(export -> !export.isQualified())
        .map(ModuleDescriptor.Exports::source)
        .filter(name -> !name.startsWith("java.") || !isInJavaBase(name))
        .sorted()
        .toList();
  }

  private static boolean isInJavaBase(String packageName) {
    return Object.class.getModule().getPackages().contains(packageName);
  }

  private static Map<String, Path> findJavaBase() {
    try {
      Map<String, Path> found = new TreeMap<>();
      for (Path module : javaBaseDirectories()) {
        try (Stream<Path> files = Files.walk(module)) {
          files
              .filter(Files::isRegularFile)
              .forEach(file -> found.put(className(module.relativize(file)), file));
        }
      }
      found.keySet().removeIf(name -> !name.matches("java/[\\w/]+(\\$[A-Z]\\w*)*"));
      return found;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String className(Path file) {
    return file.toString().replaceFirst("\\.(class|sig)$", "");
  }

  /**
   * Returns the directories that contain the classes of {@code java.base} for Java 25. A JDK keeps
   * the declarations of earlier releases in {@code ct.sym}. The name of a directory there has one
   * digit of base 36 for each release.
   */
  private static List<Path> javaBaseDirectories() throws IOException {
    if (Runtime.version().feature() == RELEASE) {
      return List.of(Path.of(URI.create("jrt:/java.base")));
    }
    Path archive = Path.of(System.getProperty("java.home"), "lib", "ct.sym");
    char digit = Character.toUpperCase(Character.forDigit(RELEASE, Character.MAX_RADIX));
    // The archive stays open, because classes are read when they are needed.
    try (Stream<Path> releases = Files.list(FileSystems.newFileSystem(archive).getPath("/"))) {
      return releases
          .filter(directory -> directory.toString().indexOf(digit) >= 0)
          .map(directory -> directory.resolve("java.base"))
          .filter(Files::isDirectory)
          .toList();
    }
  }

  /** Returns the superclass, if there is one, and then the interfaces. */
  static List<String> parents(ClassNode type) {
    List<String> parents = new ArrayList<>(type.interfaces);
    if (type.superName != null) {
      parents.add(0, type.superName);
    }
    return parents;
  }

  /** Returns a class and all classes and interfaces that it inherits from. */
  static Set<String> withAncestors(String name) {
    Set<String> all = new LinkedHashSet<>(List.of(name));
    parents(read(name)).forEach(parent -> all.addAll(withAncestors(parent)));
    return all;
  }

  /** Returns the classes that a descriptor or a generic signature names. */
  static List<String> mentionedIn(@Nullable String signature) {
    return signature == null
        ? List.of()
        : MENTION.matcher(signature).results().map(match -> match.group(1)).toList();
  }

  static String packageOf(String name) {
    return name.substring(0, name.lastIndexOf('/'));
  }
}
