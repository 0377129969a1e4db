package io.raftlessons.site.interpreter;

import org.jspecify.annotations.Nullable;
import org.objectweb.asm.tree.AbstractInsnNode;

/**
 * A decoded instruction. An instruction names the slots of its operands and its successors, so the
 * interpreter needs no stack pointer and no program counter. The slots are relative to the frame.
 * {@link Op} says which fields an operation uses; the others stay unset.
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

  /**
   * The method to call. A virtual call caches the method of its last receiver here, or null if that
   * receiver inherits the method from the library.
   */
  @Nullable Code callee;

  /** The sorted keys of a switch, and the first instruction of each case. */
  int[] keys;

  Instruction[] targets;

  /** The {@link Host#classKey} of the last object that {@link #accepts} has checked, or null. */
  @Nullable Object checked;

  /** Whether the last checked object is an instance of {@link #type}. */
  boolean matches;

  /** The first operand, for the message of a {@link NullPointerException}. */
  Operand subject;

  final Code method;

  /** The bytecode instruction from which this instruction was decoded. */
  final AbstractInsnNode node;

  /** The index of {@link #node} in its method. */
  final int position;

  final int line;

  /** The result of {@link #traceElement}; null before the first call. */
  private @Nullable StackTraceElement traceElement;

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

  /** Returns the frame of this instruction. A recursive retry needs it for each timeout. */
  StackTraceElement traceElement() {
    if (traceElement == null) {
      StudentClass declaring = method.owner;
      traceElement =
          new StackTraceElement(
              declaring.binaryName(), method.node.name, declaring.node.sourceFile, line);
    }
    return traceElement;
  }

  /** Returns whether an object is an instance of {@link #type}. */
  boolean accepts(Object object, Host host) {
    Object actual = host.classKey(object);
    if (actual != checked) {
      matches = type.isAssignableFrom(object.getClass());
      checked = actual;
    }
    return matches;
  }
}
