package io.raftlessons.guards;

import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.NotFoundException;
import javassist.bytecode.BootstrapMethodsAttribute;
import javassist.bytecode.ClassFile;
import javassist.bytecode.InnerClassesAttribute;
import javassist.bytecode.MethodInfo;

/** Writes the file of a {@link ReleasedApi}, with the {@link PromisedTypes} of lessons 1 to 4. */
public final class ReleasedApiWriter {
  private static final Pattern LIBRARY = Pattern.compile("lesson-0[1-4]-[a-z]+-([0-9.]+)\\.jar");

  private ReleasedApiWriter() {}

  /** Replaces the file by that of a release. The arguments are its unpacked package and sources. */
  public static void main(String[] arguments) throws IOException, NotFoundException {
    Path cluster = Path.of(arguments[0]);
    List<Path> libraries = new ArrayList<>();
    String version = "";
    try (Stream<Path> jars = Files.list(cluster.resolve("lib"))) {
      for (Path jar : jars.toList()) {
        Matcher library = LIBRARY.matcher(jar.getFileName().toString());
        if (library.matches()) {
          version = library.group(1);
          libraries.add(jar);
        }
      }
    }
    if (version.isEmpty()) {
      throw new IOException(cluster + " has no jars of lessons 1 to 4: name an unpacked package");
    }
    UserDocs docs = new UserDocs(Path.of(arguments[1]));
    Path written = cluster.resolve("api-" + version + ".jar");
    try (var jar = new JarOutputStream(Files.newOutputStream(written))) {
      for (CtClass type : new PromisedTypes(libraries).classes(docs)) {
        JarEntry entry = new JarEntry(type.getName().replace('.', '/') + ".class");
        entry.setTime(0); // The same classes make the same file.
        jar.putNextEntry(entry);
        signatures(type).write(new DataOutputStream(jar));
      }
    }
    Path last = ReleasedApi.lastFile();
    Files.delete(last);
    Files.copy(written, last.resolveSibling(written.getFileName()));
  }

  /** Returns the class without its code and without the members that programs cannot use. */
  private static ClassFile signatures(CtClass type) {
    ClassFile file = type.getClassFile();
    file.getFields().removeIf(field -> !PromisedTypes.isVisible(field.getAccessFlags()));
    file.getMethods().removeIf(method -> !PromisedTypes.isVisible(method.getAccessFlags()));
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
}
