package io.raftlessons.site.interpreter;

import static org.objectweb.asm.Opcodes.*;

import java.lang.invoke.LambdaMetafactory;
import java.util.ArrayList;
import java.util.List;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Writes the class of a lambda or a method reference, as {@link LambdaMetafactory} specifies it.
 */
final class LambdaClass {
  private static final String PRIMITIVES = "ZCBSIFJD";

  private final ClassNode helper;
  private final InvokeDynamicInsnNode site;
  private final int line;
  private final Type[] captured;

  /** The method that implements the lambda. */
  private final Handle target;

  private LambdaClass(ClassNode helper, InvokeDynamicInsnNode site, int line) {
    this.helper = helper;
    this.site = site;
    this.line = line;
    captured = Type.getArgumentTypes(site.desc);
    target = (Handle) site.bsmArgs[1];
  }

  static void write(ClassNode helper, InvokeDynamicInsnNode site, int line) {
    LambdaClass lambda = new LambdaClass(helper, site, line);
    helper.interfaces.add(Type.getReturnType(site.desc).getInternalName());
    lambda.addFactory();
    lambda.addMethod((Type) site.bsmArgs[0]);
    if (site.bsm.getName().equals("altMetafactory")) {
      lambda.addMarkersAndBridges();
    }
  }

  private void addMarkersAndBridges() {
    int next = 3;
    int flags = (Integer) site.bsmArgs[next++];
    if ((flags & LambdaMetafactory.FLAG_MARKERS) != 0) {
      for (int left = (Integer) site.bsmArgs[next++]; left > 0; left--) {
        addInterface(((Type) site.bsmArgs[next++]).getInternalName());
      }
    }
    if ((flags & LambdaMetafactory.FLAG_SERIALIZABLE) != 0) {
      addInterface("java/io/Serializable");
    }
    if ((flags & LambdaMetafactory.FLAG_BRIDGES) != 0) {
      for (int left = (Integer) site.bsmArgs[next++]; left > 0; left--) {
        addMethod((Type) site.bsmArgs[next++]);
      }
    }
  }

  private void addInterface(String name) {
    if (!helper.interfaces.contains(name)) {
      helper.interfaces.add(name);
    }
  }

  /** Adds the method that creates an instance, and stores the captured values in its fields. */
  private void addFactory() {
    MethodNode constructor = DynamicCalls.addMethod(helper, 0, "<init>", "()V", line, "()V");
    constructor.visitVarInsn(ALOAD, 0);
    constructor.visitMethodInsn(INVOKESPECIAL, helper.superName, "<init>", "()V", false);
    constructor.visitInsn(RETURN);

    MethodNode code =
        DynamicCalls.addMethod(helper, ACC_STATIC, DynamicCalls.ENTRY, site.desc, line, "()V");
    code.visitTypeInsn(NEW, helper.name);
    code.visitInsn(DUP);
    code.visitMethodInsn(INVOKESPECIAL, helper.name, "<init>", "()V", false);
    int variable = 0;
    for (int i = 0; i < captured.length; i++) {
      String descriptor = captured[i].getDescriptor();
      helper.fields.add(new FieldNode(ACC_SYNTHETIC, "captured" + i, descriptor, null, null));
      code.visitInsn(DUP);
      code.visitVarInsn(captured[i].getOpcode(ILOAD), variable);
      code.visitFieldInsn(PUTFIELD, helper.name, "captured" + i, descriptor);
      variable += captured[i].getSize();
    }
    code.visitInsn(ARETURN);
  }

  /** Adds the method of the functional interface, with its erased type. */
  private void addMethod(Type erased) {
    MethodNode code =
        DynamicCalls.addMethod(
            helper, ACC_PUBLIC, site.name, erased.getDescriptor(), line, target.getDesc());
    Type owner = Type.getObjectType(target.getOwner());
    boolean creates = target.getTag() == H_NEWINVOKESPECIAL;
    List<Type> wanted = new ArrayList<>(List.of(Type.getArgumentTypes(target.getDesc())));
    if (creates) {
      code.visitTypeInsn(NEW, target.getOwner());
      code.visitInsn(DUP);
    } else if (target.getTag() != H_INVOKESTATIC) {
      wanted.add(0, owner);
    }
    for (int i = 0; i < captured.length; i++) {
      code.visitVarInsn(ALOAD, 0);
      code.visitFieldInsn(GETFIELD, helper.name, "captured" + i, captured[i].getDescriptor());
    }
    Type instantiated = (Type) site.bsmArgs[2];
    Type[] given = erased.getArgumentTypes();
    Type[] declared = instantiated.getArgumentTypes();
    int variable = 1;
    for (int i = 0; i < given.length; i++) {
      code.visitVarInsn(given[i].getOpcode(ILOAD), variable);
      variable += given[i].getSize();
      if (!given[i].equals(declared[i])) {
        code.visitTypeInsn(CHECKCAST, declared[i].getInternalName());
      }
      convert(code, declared[i], wanted.get(captured.length + i));
    }
    code.visitMethodInsn(
        opcode(), target.getOwner(), target.getName(), target.getDesc(), target.isInterface());
    Type result = erased.getReturnType();
    if (result.getSort() != Type.VOID) {
      convert(code, creates ? owner : Type.getReturnType(target.getDesc()), result);
    }
    code.visitInsn(result.getOpcode(IRETURN));
  }

  private int opcode() {
    return switch (target.getTag()) {
      case H_INVOKESTATIC -> INVOKESTATIC;
      case H_INVOKEVIRTUAL -> INVOKEVIRTUAL;
      case H_INVOKEINTERFACE -> INVOKEINTERFACE;
      default -> INVOKESPECIAL;
    };
  }

  /** Boxes, unboxes or widens the value on the stack. */
  private static void convert(MethodNode code, Type from, Type to) {
    if (isPrimitive(from) && isPrimitive(to)) {
      widen(code, from, to);
    } else if (isPrimitive(from)) {
      Type wrapper = DynamicCalls.wrapper(from);
      String descriptor = Type.getMethodDescriptor(wrapper, from);
      code.visitMethodInsn(INVOKESTATIC, wrapper.getInternalName(), "valueOf", descriptor, false);
    } else if (isPrimitive(to)) {
      Type primitive = unboxed(from, to);
      String wrapper = DynamicCalls.wrapper(primitive).getInternalName();
      // Unbox through Number, because a generic method may return another wrapper class. For
      // example, mapToLong(map::get) may receive an Integer.
      if (!wrapper.equals(from.getInternalName()) && primitive.getSort() > Type.CHAR) {
        wrapper = "java/lang/Number";
      }
      code.visitTypeInsn(CHECKCAST, wrapper);
      code.visitMethodInsn(
          INVOKEVIRTUAL, wrapper, primitive.getClassName() + "Value", "()" + primitive, false);
      widen(code, primitive, to);
    }
  }

  /** Returns the primitive type of a wrapper class, or {@code otherwise} for another class. */
  private static Type unboxed(Type type, Type otherwise) {
    for (int i = 0; i < PRIMITIVES.length(); i++) {
      Type primitive = Type.getType(PRIMITIVES.substring(i, i + 1));
      if (DynamicCalls.wrapper(primitive).equals(type)) {
        return primitive;
      }
    }
    return otherwise;
  }

  private static void widen(MethodNode code, Type from, Type to) {
    if (from.equals(to) || Slots.holdsInt(to)) {
      return;
    }
    boolean toFloat = to.getSort() == Type.FLOAT;
    code.visitInsn(
        switch (from.getSort()) {
          case Type.FLOAT -> F2D;
          case Type.LONG -> toFloat ? L2F : L2D;
          default -> to.getSort() == Type.LONG ? I2L : toFloat ? I2F : I2D;
        });
  }

  private static boolean isPrimitive(Type type) {
    return type.getSort() < Type.ARRAY;
  }
}
