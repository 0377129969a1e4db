package io.raftlessons.site.interpreter;

import static org.objectweb.asm.Opcodes.*;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.LocalVariableNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.VarInsnNode;

/** Builds the message of a {@link NullPointerException} as the JVM does (JEP 358). */
final class NullMessage {
  /** The element types of the instructions IALOAD to SALOAD, and IASTORE to SASTORE. */
  private static final List<String> ARRAYS =
      List.of("int", "long", "float", "double", "object", "byte/boolean", "char", "short");

  private NullMessage() {}

  /** Returns the message for an instruction whose first operand is null. */
  static @Nullable String of(Instruction in) {
    if (DynamicCalls.isHelper(in.method.owner.node)) {
      return null;
    }
    String value = expression(in.subject, in.method);
    if (value == null) {
      return action(in.node);
    }
    String result = in.subject.source() instanceof MethodInsnNode ? "the return value of " : "";
    return action(in.node) + " because " + result + "\"" + value + "\" is null";
  }

  private static String action(AbstractInsnNode node) {
    int opcode = node.getOpcode();
    if (node instanceof MethodInsnNode call) {
      return "Cannot invoke \"" + method(call) + "\"";
    } else if (node instanceof FieldInsnNode field) {
      return "Cannot " + (opcode == GETFIELD ? "read" : "assign") + " field \"" + field.name + "\"";
    } else if (opcode <= SALOAD) {
      return "Cannot load from " + ARRAYS.get(opcode - IALOAD) + " array";
    } else if (opcode <= SASTORE) {
      return "Cannot store to " + ARRAYS.get(opcode - IASTORE) + " array";
    }
    return switch (opcode) {
      case ARRAYLENGTH -> "Cannot read the array length";
      case ATHROW -> "Cannot throw exception";
      default -> "Cannot enter synchronized block";
    };
  }

  /** Returns the source text of a value, or null if it is not a simple expression. */
  private static @Nullable String expression(Operand value, Code method) {
    AbstractInsnNode source = value.source();
    if (source == null) {
      return null;
    }
    int opcode = source.getOpcode();
    if (source instanceof VarInsnNode variable) {
      return variable(variable, method);
    } else if (source instanceof MethodInsnNode call) {
      return method(call);
    } else if (source instanceof FieldInsnNode field) {
      String owner =
          opcode == GETSTATIC
              ? name(Type.getObjectType(field.owner))
              : expression(value.inputs().get(0), method);
      return owner == null ? field.name : owner + "." + field.name;
    } else if (opcode == AALOAD || opcode == IALOAD) {
      String array = expression(value.inputs().get(0), method);
      String index = expression(value.inputs().get(1), method);
      return (array == null ? "..." : array) + "[" + (index == null ? "..." : index) + "]";
    } else if (opcode == ACONST_NULL) {
      return "null";
    }
    return opcode <= SIPUSH ? Decoder.constantOf(source).toString() : null;
  }

  private static String variable(VarInsnNode node, Code method) {
    InsnList code = method.node.instructions;
    int position = code.indexOf(node);
    if (method.node.localVariables != null) {
      for (LocalVariableNode variable : method.node.localVariables) {
        if (variable.index == node.var
            && code.indexOf(variable.start) < position
            && position < code.indexOf(variable.end)) {
          return variable.name;
        }
      }
    }
    return node.var == 0 && !method.has(ACC_STATIC) ? "this" : "<local" + node.var + ">";
  }

  private static String method(MethodInsnNode call) {
    List<String> parameters = new ArrayList<>();
    for (Type parameter : Type.getArgumentTypes(call.desc)) {
      parameters.add(name(parameter));
    }
    String owner = name(Type.getObjectType(call.owner));
    return owner + "." + call.name + "(" + String.join(", ", parameters) + ")";
  }

  private static String name(Type type) {
    String name = type.getClassName();
    boolean isShort = name.startsWith("java.lang.Object") || name.startsWith("java.lang.String");
    return isShort ? name.substring("java.lang.".length()) : name;
  }
}
