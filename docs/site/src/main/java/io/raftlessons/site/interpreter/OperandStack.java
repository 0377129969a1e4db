package io.raftlessons.site.interpreter;

import io.raftlessons.site.interpreter.Operand.Kind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;

/**
 * Follows the JVM's operand stack while a method is decoded. Each depth has a <em>home</em> slot in
 * the frame. A value that is loaded from a variable, or duplicated, stays where it is for as long
 * as possible, which saves about half of all instructions. To <em>settle</em> a value means to copy
 * it to its home slot.
 */
final class OperandStack {
  /** Emits an instruction that copies a slot. */
  interface Mover {
    void move(Kind kind, int from, int to);
  }

  private final List<Operand> entries = new ArrayList<>();
  private final int firstHome;
  private final Mover mover;

  OperandStack(int firstHome, Mover mover) {
    this.firstHome = firstHome;
    this.mover = mover;
  }

  /** Returns the home slot of the next value that is pushed. */
  int top() {
    return firstHome + entries.size();
  }

  /** Pushes the value that a slot holds, unless the type is {@code void}. */
  void push(Type type, int slot, @Nullable AbstractInsnNode source, List<Operand> inputs) {
    if (type.getSize() > 0) {
      entries.add(new Operand(Kind.of(type), slot, source, inputs));
    }
    if (type.getSize() > 1) {
      entries.add(new Operand(Kind.FILLER, top(), null, List.of()));
    }
  }

  Operand peek() {
    return entries.get(entries.size() - 1);
  }

  /** Pops a value, which may take two entries. */
  Operand pop() {
    Operand top = entries.remove(entries.size() - 1);
    return top.kind() == Kind.FILLER ? pop() : top;
  }

  /** Pops some values, and returns them in the order in which they were pushed. */
  List<Operand> pop(int count) {
    List<Operand> values = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      values.add(0, pop());
    }
    return values;
  }

  /**
   * Pops the arguments of a call, and copies them to their home slots. The callee's frame begins at
   * the first of these slots.
   */
  List<Operand> popArguments(int count) {
    int depth = entries.size();
    for (int left = count; left > 0; ) {
      settle(--depth);
      left -= entries.get(depth).kind() == Kind.FILLER ? 0 : 1;
    }
    return pop(count);
  }

  void drop(int entryCount) {
    for (int i = 0; i < entryCount; i++) {
      entries.remove(entries.size() - 1);
    }
  }

  /** Copies the top {@code count} entries, and inserts the copy below {@code skipped} others. */
  void duplicate(int count, int skipped) {
    int size = entries.size();
    if (skipped > 0) {
      settleAll();
    }
    entries.addAll(new ArrayList<>(entries.subList(size - count, size)));
    if (skipped == 0) {
      return;
    }
    int lowest = size - count - skipped;
    for (int depth = size - 1; depth >= lowest; depth--) {
      copy(depth, depth + count);
    }
    for (int i = 0; i < count; i++) {
      copy(size + i, lowest + i);
    }
  }

  /**
   * Copies the stack values that still refer to a variable to their home slots. The decoder calls
   * this method before the variable changes.
   */
  void release(int variable) {
    for (int depth = 0; depth < entries.size(); depth++) {
      if (entries.get(depth).slot() == variable) {
        settle(depth);
      }
    }
  }

  /** Replaces each copy of an unbuilt object by the result of its constructor. */
  void replace(Operand unbuilt, int resultSlot) {
    for (int depth = 0; depth < entries.size(); depth++) {
      if (unbuilt.source() == entries.get(depth).source()) {
        entries.set(depth, new Operand(Kind.REF, resultSlot, null, List.of()));
        settle(depth);
      }
    }
  }

  /** Copies all values to their home slots, so that all jumps to a target use the same slots. */
  void settleAll() {
    for (int depth = 0; depth < entries.size(); depth++) {
      settle(depth);
    }
  }

  /** Returns the stack with which the target of a jump starts: each value is in its home slot. */
  List<Operand> save() {
    List<Operand> saved = new ArrayList<>();
    for (Operand entry : entries) {
      saved.add(
          entry.isUnbuilt() ? entry : new Operand(entry.kind(), entry.slot(), null, List.of()));
    }
    return saved;
  }

  void restore(List<Operand> saved) {
    entries.clear();
    entries.addAll(saved);
  }

  private void settle(int depth) {
    copy(depth, depth);
  }

  private void copy(int fromDepth, int toDepth) {
    Operand value = entries.get(fromDepth);
    int home = firstHome + toDepth;
    if (value.kind() != Kind.FILLER && value.slot() != home) {
      mover.move(value.kind(), value.slot(), home);
    }
    entries.set(toDepth, value.in(home));
  }
}
