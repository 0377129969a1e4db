package io.raftlessons.course.grading;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;

/**
 * The types and members that a class uses, according to its constant pool (JVMS 4.4). Without
 * reflection, a class can use nothing else. An ASM {@code ClassVisitor} would have to handle each
 * instruction and attribute that can contain a name, and a forgotten one would let a submission use
 * a forbidden class.
 *
 * @param types the names of all types, such as {@code java.lang.String}
 * @param members the names of all methods and fields, such as {@code java.lang.System.exit}
 */
record UsedNames(Set<String> types, Set<String> members) {
  private static final int TEXT = 1;
  private static final int CLASS = 7;
  private static final int FIELD = 9;
  private static final int METHOD = 10;
  private static final int INTERFACE_METHOD = 11;
  private static final Pattern IN_DESCRIPTOR = Pattern.compile("L([^;<>]+)[;<]");

  static UsedNames of(byte[] classFile) {
    UsedNames names = new UsedNames(new TreeSet<>(), new TreeSet<>());
    ClassReader reader = new ClassReader(classFile);
    char[] buffer = new char[reader.getMaxStringLength()];
    for (int i = 1; i < reader.getItemCount(); i++) {
      int offset = reader.getItem(i);
      if (offset == 0) {
        continue; // the unused second entry of a long or a double
      }
      switch (reader.readByte(offset - 1)) {
        case CLASS -> names.addClass(reader.readUTF8(offset, buffer));
        case FIELD, METHOD, INTERFACE_METHOD -> {
          String owner = dotted(reader.readClass(offset, buffer));
          int nameAndType = reader.getItem(reader.readUnsignedShort(offset + 2));
          names.members.add(owner + "." + reader.readUTF8(nameAndType, buffer));
        }
        case TEXT ->
            names.addDescribed(
                new String(classFile, offset + 2, reader.readUnsignedShort(offset), UTF_8));
        default -> {}
      }
    }
    return names;
  }

  private void addClass(String name) {
    // The name of an array class is a descriptor, which has a text entry of its own.
    if (!name.startsWith("[")) {
      types.add(dotted(name));
    }
  }

  /**
   * Adds the types in a descriptor or a signature. A string constant that looks like a descriptor
   * is treated like one, because the constant pool does not distinguish them.
   */
  private void addDescribed(String text) {
    if (text.matches("[\\[(<BCDFIJSZVLT+*].*")) {
      IN_DESCRIPTOR
          .matcher(text)
          .results()
          .map(match -> match.group(1))
          .filter(name -> name.contains("/"))
          .forEach(name -> types.add(dotted(name)));
    }
  }

  private static String dotted(String name) {
    return name.replace('/', '.');
  }
}
