package io.raftlessons.site.interpreter;

import static org.objectweb.asm.Opcodes.*;

import java.util.ArrayList;
import java.util.List;
import org.objectweb.asm.Label;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Replaces each {@code invokedynamic} by a call of a static method in a new helper class, as the
 * JVM's bootstrap methods do at run time. The interpreter then needs no knowledge of lambdas,
 * records and patterns. The decoder reports the other uses of {@code invokedynamic}, which stay in
 * place.
 */
final class DynamicCalls {
  /** The name of the helper class's static method that replaces the {@code invokedynamic}. */
  static final String ENTRY = "call$";

  private static final String INFIX = "$$Lambda$";

  /** The number of stack entries that a helper method needs besides the arguments of its calls. */
  private static final int SPARE_STACK = 6;

  private DynamicCalls() {}

  /**
   * Replaces the {@code invokedynamic} instructions of a class, and returns the new helper classes.
   */
  static List<ClassNode> replaceIn(ClassNode type) {
    List<ClassNode> helpers = new ArrayList<>();
    for (MethodNode method : type.methods) {
      int line = 0;
      for (AbstractInsnNode node : method.instructions.toArray()) {
        if (node instanceof LineNumberNode number) {
          line = number.line;
        } else if (node instanceof InvokeDynamicInsnNode site) {
          ClassNode helper = new ClassNode();
          helper.access = ACC_FINAL | ACC_SYNTHETIC;
          helper.name = type.name + INFIX + (helpers.size() + 1);
          helper.superName = "java/lang/Object";
          helper.sourceFile = type.sourceFile;
          switch (site.bsm.getOwner()) {
            case "java/lang/invoke/LambdaMetafactory" -> LambdaClass.write(helper, site, line);
            case "java/lang/runtime/ObjectMethods" -> RecordMethods.write(helper, site, line);
            case "java/lang/runtime/SwitchBootstraps" -> PatternSwitch.write(helper, site, line);
            default -> {
              continue;
            }
          }
          helpers.add(helper);
          method.instructions.set(
              site, new MethodInsnNode(INVOKESTATIC, helper.name, ENTRY, site.desc));
        }
      }
    }
    return helpers;
  }

  /** Returns whether a class is a generated helper, whose frames a stack trace must hide. */
  static boolean isHelper(ClassNode type) {
    return (type.access & ACC_SYNTHETIC) != 0 && type.name.contains(INFIX);
  }

  /**
   * Adds an empty method to a helper class.
   *
   * @param line the line of the call site, at which a problem in the method is reported
   * @param callee the descriptor of the call with the most parameters in the new method
   */
  static MethodNode addMethod(
      ClassNode helper, int access, String name, String descriptor, int line, String callee) {
    MethodNode method = new MethodNode(access, name, descriptor, null, null);
    method.maxLocals = Type.getArgumentsAndReturnSizes(descriptor) >> 2;
    method.maxStack = (Type.getArgumentsAndReturnSizes(callee) >> 2) + SPARE_STACK;
    Label start = new Label();
    method.visitLabel(start);
    method.visitLineNumber(line, start);
    helper.methods.add(method);
    return method;
  }

  /** Returns the class that boxes a primitive type. */
  static Type wrapper(Type primitive) {
    String name = primitive.getClassName();
    return Type.getObjectType(
        switch (primitive.getSort()) {
          case Type.INT -> "java/lang/Integer";
          case Type.CHAR -> "java/lang/Character";
          default -> "java/lang/" + Character.toUpperCase(name.charAt(0)) + name.substring(1);
        });
  }
}
