package io.raftlessons.guards;

import io.raftlessons.runtime.Internal;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.Modifier;
import javassist.NotFoundException;
import javassist.bytecode.BootstrapMethodsAttribute;
import javassist.bytecode.ClassFile;
import javassist.bytecode.InnerClassesAttribute;
import javassist.bytecode.MethodInfo;

/**
 * Writes the file of a {@link ReleasedApi}. It contains all public classes in the jars of lessons 1
 * to 4 that are not {@link Internal}, and the messages of lesson 5 that operators' programs use.
 */
public final class ReleasedApiWriter {
  private static final Pattern LIBRARY = Pattern.compile("lesson-0[1-4]-[a-z]+-([0-9.]+)\\.jar");
  private static final String OPERATOR_MESSAGES = ReleasedApi.ROOT + "cluster.operator.wire.";

  private ReleasedApiWriter() {}

  /** Replaces the file by that of the release whose unpacked package is the only argument. */
  public static void main(String[] arguments) throws IOException, NotFoundException {
    Path cluster = Path.of(arguments[0]);
    ClassPool pool = new ClassPool(true);
    List<String> names = new ArrayList<>();
    String version = "";
    try (Stream<Path> jars = Files.list(cluster.resolve("lib"))) {
      for (Path jar : jars.toList()) {
        Matcher library = LIBRARY.matcher(jar.getFileName().toString());
        if (library.matches()) {
          version = library.group(1);
          names.addAll(load(pool, jar, ReleasedApi.ROOT));
        }
      }
    }
    if (version.isEmpty()) {
      throw new IOException(cluster + " has no jars of lessons 1 to 4: name an unpacked package");
    }
    names.addAll(load(pool, cluster.resolve("lesson-05-cluster.jar"), OPERATOR_MESSAGES));
    Map<String, CtClass> classes = promised(pool, names);
    Path written = cluster.resolve("api-" + version + ".jar");
    try (var jar = new JarOutputStream(Files.newOutputStream(written))) {
      for (CtClass type : classes.values()) {
        JarEntry entry = new JarEntry(type.getName().replace('.', '/') + ".class");
        entry.setTime(0); // The same classes make the same file.
        jar.putNextEntry(entry);
        signatures(type).write(new DataOutputStream(jar));
      }
    }
    requireLastApi(written, classes.keySet());
    Path last = ReleasedApi.lastFile();
    Files.copy(written, last.resolveSibling(written.getFileName()));
    Files.delete(last);
  }

  /** Throws unless a jar with the named classes has everything that the last release promises. */
  static void requireLastApi(Path jar, Set<String> classes) throws IOException, NotFoundException {
    ReleasedApi last = new ReleasedApi(jar.toString());
    List<String> problems =
        last.names().stream()
            .filter(name -> !classes.contains(ReleasedApi.ROOT + name))
            .map(name -> name + " CLASS_REMOVED")
            .toList();
    if (problems.isEmpty()) {
      problems = last.problems(last.names());
    }
    if (!problems.isEmpty()) {
      throw new IOException("the release breaks the API: " + problems + ". Repair the program");
    }
  }

  /** Returns those of the named classes that other programs may use, by their names. */
  static Map<String, CtClass> promised(ClassPool pool, List<String> candidates)
      throws NotFoundException {
    List<String> names = new ArrayList<>(candidates);
    Map<String, CtClass> classes = new TreeMap<>();
    // Outer classes come first. A public member of a class that no program can see is not public.
    names.sort(Comparator.comparing(name -> name.chars().filter(c -> c == '$').count()));
    for (String name : names) {
      CtClass type = pool.get(name);
      CtClass outer = type.getDeclaringClass();
      if (isVisible(type.getModifiers())
          && !type.hasAnnotation(Internal.class)
          && (outer == null || classes.containsKey(outer.getName()))) {
        addWithSupertypes(type, classes);
      }
    }
    return classes;
  }

  /** Adds a jar to the pool, and returns the names of its classes that have the prefix. */
  private static List<String> load(ClassPool pool, Path file, String prefix)
      throws IOException, NotFoundException {
    pool.insertClassPath(file.toString());
    try (JarFile jar = new JarFile(file.toFile())) {
      return jar.stream()
          .map(entry -> entry.getName().replace('/', '.'))
          .filter(name -> name.startsWith(prefix) && name.endsWith(".class"))
          .map(name -> name.substring(0, name.length() - ".class".length()))
          .toList();
    }
  }

  /** Adds supertypes that are not public too, because a program can use their public methods. */
  private static void addWithSupertypes(CtClass type, Map<String, CtClass> classes)
      throws NotFoundException {
    if (type.getName().startsWith(ReleasedApi.ROOT) && classes.put(type.getName(), type) == null) {
      addWithSupertypes(type.getSuperclass(), classes);
      for (CtClass implemented : type.getInterfaces()) {
        addWithSupertypes(implemented, classes);
      }
    }
  }

  /** Returns the class without its code and without the members that programs cannot use. */
  private static ClassFile signatures(CtClass type) {
    ClassFile file = type.getClassFile();
    file.getFields().removeIf(field -> !isVisible(field.getAccessFlags()));
    file.getMethods().removeIf(method -> !isVisible(method.getAccessFlags()));
    file.getMethods().forEach(MethodInfo::removeCodeAttribute);
    file.removeAttribute(BootstrapMethodsAttribute.tag);
    if (file.getAttribute(InnerClassesAttribute.tag) instanceof InnerClassesAttribute nested) {
      // This table also lists the nested classes of others that only the code uses.
      for (int i = nested.tableLength() - 1; i >= 0; i--) {
        if (!nested.innerClass(i).startsWith(type.getName())) {
          nested.remove(i);
        }
      }
    }
    file.compact();
    return file;
  }

  private static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }
}
