package io.raftlessons.site.interpreter;

import org.jspecify.annotations.Nullable;
import org.objectweb.asm.tree.AbstractInsnNode;

/**
 * A decoded instruction. It names the slots of its operands relative to the frame, so there is no
 * stack pointer, and it names its successors, so there is no program counter. {@link Op} says which
 * fields an operation uses; the others stay unset.
 */
@SuppressWarnings("NullAway.Init")
final class Instruction {
  int op;
  int to;
  int a;
  int b;
  int c;
  int number;
  Instruction next;
  Instruction target;

  Object constant;
  Class<?> type;
  String key;

  /** The class that declares the member. For a virtual call, the class of the last receiver. */
  StudentClass owner;

  /** The method to call. For a virtual call, that of the last receiver, or null for the library. */
  @Nullable Code callee;

  /** The sorted keys of a switch, and the first instruction of each case. */
  int[] keys;

  Instruction[] targets;

  /** The class for which a type check last ran, and the result. */
  @Nullable Class<?> checked;

  boolean matches;

  /** The first operand, for the message of a {@link NullPointerException}. */
  Operand subject;

  final Code method;

  /** The JVM's instruction from which this one stems, with its index and its line. */
  final AbstractInsnNode node;

  final int position;
  final int line;

  Instruction(int op, Code method, AbstractInsnNode node, int position, int line) {
    this.op = op;
    this.method = method;
    this.node = node;
    this.position = position;
    this.line = line;
  }

  /** Returns the callee of a call that is not virtual. */
  @SuppressWarnings("NullAway") // the linker has set it
  Code directCallee() {
    return callee;
  }

  /** Returns whether an object is an instance of {@link #type}. */
  boolean accepts(Object object) {
    Class<?> actual = object.getClass();
    if (actual != checked) {
      matches = type.isAssignableFrom(actual);
      checked = actual;
    }
    return matches;
  }
}
