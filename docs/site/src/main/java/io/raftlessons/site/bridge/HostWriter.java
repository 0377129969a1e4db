package io.raftlessons.site.bridge;

import static org.objectweb.asm.Opcodes.*;

import io.raftlessons.site.interpreter.Host;
import io.raftlessons.site.interpreter.Hosts;
import io.raftlessons.site.interpreter.Slots;
import io.raftlessons.site.interpreter.StudentObject;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.objectweb.asm.Label;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.tree.ClassNode;

/**
 * Writes the subclass of {@link BrowserHost} that contains the library's table and the code of each
 * call. Only TeaVM can use the subclass, because its calls ignore Java's access rules.
 */
final class HostWriter {
  private static final String NAME = "io/raftlessons/site/bridge/GeneratedHost";
  private static final String PARENT = Type.getInternalName(BrowserHost.class);
  private static final Type OBJECT = Type.getType(Object.class);

  /** The descriptor of {@link Host#call}, and the indexes of its parameters. */
  private static final String CALL = "(I[I[Ljava/lang/Object;I)V";

  private static final int NUMBER = 0;
  private static final int INTS = 1;
  private static final int REFS = 2;
  private static final int AT = 3;

  /**
   * The base-2 logarithm of the number of calls in one generated method. Browsers do not optimize a
   * very long function.
   */
  private static final int GROUP_BITS = 5;

  /** The number of characters in one string constant. A class file allows 65,535 bytes. */
  private static final int CONSTANT_LENGTH = 60_000;

  private HostWriter() {}

  /** Returns the internal name of the shell of a class. */
  static String shellOf(String base) {
    return "io/raftlessons/site/bridge/Shell_" + base.replace('/', '_');
  }

  /** Returns the class that replaces {@link Hosts}. */
  static ClassNode hosts() {
    ClassNode type = new ClassNode();
    type.visit(V17, ACC_PUBLIC, Type.getInternalName(Hosts.class), null, "java/lang/Object", null);
    GeneratorAdapter code =
        Bytecode.addMethod(type, ACC_STATIC, "create", "()" + Type.getDescriptor(Host.class));
    code.visitTypeInsn(NEW, NAME);
    code.dup();
    code.visitMethodInsn(INVOKESPECIAL, NAME, "<init>", "()V", false);
    code.returnValue();
    code.endMethod();
    return type;
  }

  static ClassNode host(CallTable table) {
    ClassNode type = new ClassNode();
    type.visit(V17, ACC_PUBLIC | ACC_FINAL, NAME, null, PARENT, null);
    GeneratorAdapter constructor = Bytecode.addMethod(type, ACC_PUBLIC, "<init>", "()V");
    constructor.loadThis();
    constructor.visitMethodInsn(INVOKESPECIAL, PARENT, "<init>", "()V", false);
    constructor.returnValue();
    constructor.endMethod();
    addTable(type, table.text());
    addCalls(type, table.calls());
    return type;
  }

  private static void addTable(ClassNode type, String text) {
    GeneratorAdapter code = Bytecode.addMethod(type, 0, "table", "()Ljava/lang/String;");
    code.push("");
    for (int from = 0; from < text.length(); from += CONSTANT_LENGTH) {
      code.push(text.substring(from, Math.min(text.length(), from + CONSTANT_LENGTH)));
      code.visitMethodInsn(
          INVOKEVIRTUAL,
          "java/lang/String",
          "concat",
          "(Ljava/lang/String;)Ljava/lang/String;",
          false);
    }
    code.returnValue();
    code.endMethod();
  }

  /** Adds {@link Host#call} as two levels of switches. */
  private static void addCalls(ClassNode type, List<Call> calls) {
    int size = 1 << GROUP_BITS;
    List<Consumer<GeneratorAdapter>> groups = new ArrayList<>();
    for (int from = 0; from < calls.size(); from += size) {
      String name = "callsFrom" + from;
      List<Consumer<GeneratorAdapter>> cases = new ArrayList<>();
      for (Call call : calls.subList(from, Math.min(calls.size(), from + size))) {
        cases.add(code -> run(code, call));
      }
      addSwitch(Bytecode.addMethod(type, ACC_STATIC, name, CALL), IAND, size - 1, cases);
      groups.add(
          code -> {
            code.loadArgs();
            code.visitMethodInsn(INVOKESTATIC, NAME, name, CALL, false);
          });
    }
    addSwitch(Bytecode.addMethod(type, ACC_PUBLIC, "call", CALL), ISHR, GROUP_BITS, groups);
  }

  /**
   * Writes a method body that switches on the call number, and runs one of the cases. The index of
   * the case is {@code number >> operand} if the operation is ISHR, and {@code number & operand} if
   * the operation is IAND.
   */
  private static void addSwitch(
      GeneratorAdapter code, int operation, int operand, List<Consumer<GeneratorAdapter>> cases) {
    Label[] labels = cases.stream().map(each -> new Label()).toArray(Label[]::new);
    Label end = new Label();
    code.loadArg(NUMBER);
    code.push(operand);
    code.visitInsn(operation);
    code.visitTableSwitchInsn(0, labels.length - 1, end, labels);
    for (int i = 0; i < labels.length; i++) {
      code.mark(labels[i]);
      cases.get(i).accept(code);
      code.returnValue();
    }
    code.mark(end);
    code.returnValue();
    code.endMethod();
  }

  private static void run(GeneratorAdapter code, Call call) {
    for (Method check : Corrections.checksOf(call)) {
      loadArguments(code, call, check.getParameterCount());
      invoke(code, check);
    }
    Type result = call.result();
    if (result.getSort() != Type.VOID) {
      code.loadArg(Slots.holdsInt(result) ? INTS : REFS);
      code.loadArg(AT);
    }
    if (call.kind() == Call.Kind.CONSTRUCTOR) {
      code.newInstance(result);
      code.dup();
    } else if (call.kind() == Call.Kind.SHELL) {
      newShell(code, call.owner());
    }
    loadArguments(code, call, call.parameters().size());
    Corrections.replacementOf(call)
        .ifPresentOrElse(method -> invoke(code, method), () -> invoke(code, call));
    if (Slots.holdsInt(result)) {
      code.arrayStore(Type.INT_TYPE);
    } else if (result.getSort() != Type.VOID) {
      code.valueOf(result);
      code.arrayStore(OBJECT);
    }
  }

  /**
   * Allocates a shell, and leaves two references to it on the stack. The shell receives the
   * student's class first, because the constructor of its base class may ask for that class.
   */
  private static void newShell(GeneratorAdapter code, String base) {
    Type fields = Type.getType(StudentObject.class);
    code.visitTypeInsn(NEW, shellOf(base));
    code.dup();
    load(code, fields, 0);
    String descriptor = Type.getMethodDescriptor(Type.VOID_TYPE, OBJECT, fields);
    code.visitMethodInsn(INVOKESTATIC, PARENT, "assignClass", descriptor, false);
    code.dup();
  }

  /** Pushes the first {@code count} arguments of a call. */
  private static void loadArguments(GeneratorAdapter code, Call call, int count) {
    int slot = call.skippedSlots();
    for (Type parameter : call.parameters().subList(0, count)) {
      load(code, parameter, slot);
      slot += parameter.getSize();
    }
  }

  private static void load(GeneratorAdapter code, Type type, int slot) {
    code.loadArg(Slots.holdsInt(type) ? INTS : REFS);
    code.loadArg(AT);
    if (slot > 0) {
      code.push(slot);
      code.visitInsn(IADD);
    }
    if (Slots.holdsInt(type)) {
      code.arrayLoad(Type.INT_TYPE);
    } else {
      code.arrayLoad(OBJECT);
      Bytecode.fromRef(code, type);
    }
  }

  private static void invoke(GeneratorAdapter code, Method correction) {
    String owner = Type.getInternalName(correction.getDeclaringClass());
    String descriptor = Type.getMethodDescriptor(correction);
    code.visitMethodInsn(INVOKESTATIC, owner, correction.getName(), descriptor, false);
  }

  private static void invoke(GeneratorAdapter code, Call call) {
    String owner = call.owner();
    String name = call.name();
    String descriptor = call.descriptor();
    boolean ofInterface = CallTable.load(owner).isInterface();
    switch (call.kind()) {
      case LITERAL -> code.push(Type.getObjectType(owner));
      case STATIC -> code.visitMethodInsn(INVOKESTATIC, owner, name, descriptor, ofInterface);
      case VIRTUAL ->
          code.visitMethodInsn(
              ofInterface ? INVOKEINTERFACE : INVOKEVIRTUAL, owner, name, descriptor, ofInterface);
      case CONSTRUCTOR -> code.visitMethodInsn(INVOKESPECIAL, owner, name, descriptor, false);
      case SHELL ->
          code.visitMethodInsn(
              INVOKESPECIAL, shellOf(owner), name, ShellWriter.constructorFor(descriptor), false);
      case GET_STATIC -> code.visitFieldInsn(GETSTATIC, owner, name, descriptor);
      case GET -> code.visitFieldInsn(GETFIELD, owner, name, descriptor);
      case PUT_STATIC -> code.visitFieldInsn(PUTSTATIC, owner, name, descriptor);
      case PUT -> code.visitFieldInsn(PUTFIELD, owner, name, descriptor);
    }
  }
}
