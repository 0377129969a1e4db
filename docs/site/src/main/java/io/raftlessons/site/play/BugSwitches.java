package io.raftlessons.site.play;

import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.compiler.MutantCompiler;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.util.Textifier;
import org.objectweb.asm.util.TraceMethodVisitor;

/**
 * Adds known bugs to compiled classes. Each method that a bug changes gets a copy with the bug. The
 * correct method begins with code that calls this copy if {@link BrowserServers#bug} names the bug.
 * A bug in a constructor is not possible.
 */
final class BugSwitches {
  private final Map<String, ClassNode> classes = new HashMap<>();

  void add(Bug bug) throws IOException {
    try (MutantCompiler compiler = new MutantCompiler()) {
      for (byte[] bytes : compiler.compile(Lesson.current(), bug).values()) {
        add(read(new ClassReader(bytes)), bug.id());
      }
    }
  }

  private void add(ClassNode mutant, String bug) throws IOException {
    Map<String, String> correct = new HashMap<>();
    for (MethodNode method : read(mutant.name).methods) {
      correct.put(method.name + method.desc, text(method));
    }
    if (!classes.containsKey(mutant.name)) {
      classes.put(mutant.name, read(mutant.name));
    }
    ClassNode type = classes.get(mutant.name);
    for (MethodNode method : mutant.methods) {
      String text = correct.get(method.name + method.desc);
      if (text == null) {
        type.methods.add(method);
      } else if (!text.equals(text(method))) {
        for (MethodNode original : type.methods) {
          if (original.name.equals(method.name) && original.desc.equals(method.desc)) {
            original.instructions.insert(callOfCopy(type, method, bug).instructions);
          }
        }
        method.name += "$" + bug;
        type.methods.add(method);
      }
    }
  }

  private static MethodNode callOfCopy(ClassNode type, MethodNode method, String bug) {
    MethodNode call = new MethodNode(method.access, method.name, method.desc, null, null);
    GeneratorAdapter code = new GeneratorAdapter(call, method.access, method.name, method.desc);
    Label correct = new Label();
    code.push(bug);
    code.getStatic(Type.getType(BrowserServers.class), "bug", Type.getType(String.class));
    code.visitMethodInsn(
        Opcodes.INVOKEVIRTUAL, "java/lang/String", "equals", "(Ljava/lang/Object;)Z", false);
    code.ifZCmp(GeneratorAdapter.EQ, correct);
    boolean isStatic = (method.access & Opcodes.ACC_STATIC) != 0;
    if (!isStatic) {
      code.loadThis();
    }
    code.loadArgs();
    code.visitMethodInsn(
        isStatic ? Opcodes.INVOKESTATIC : Opcodes.INVOKESPECIAL,
        type.name,
        method.name + "$" + bug,
        method.desc,
        false);
    code.returnValue();
    code.mark(correct);
    return call;
  }

  /**
   * Writes the changed classes below a directory, which must precede the others on a class path.
   */
  void write(Path directory) throws IOException {
    for (ClassNode type : classes.values()) {
      ClassWriter bytes = new ClassWriter(ClassWriter.COMPUTE_MAXS);
      type.accept(bytes);
      Path file = directory.resolve(type.name + ".class");
      Files.createDirectories(file.getParent());
      Files.write(file, bytes.toByteArray());
    }
  }

  private static ClassNode read(String name) throws IOException {
    try (InputStream in = BugSwitches.class.getResourceAsStream("/" + name + ".class")) {
      return read(new ClassReader(in));
    }
  }

  private static ClassNode read(ClassReader bytes) {
    ClassNode type = new ClassNode();
    bytes.accept(type, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
    return type;
  }

  private static String text(MethodNode method) {
    Textifier text = new Textifier();
    method.accept(new TraceMethodVisitor(text));
    return text.getText().toString();
  }
}
