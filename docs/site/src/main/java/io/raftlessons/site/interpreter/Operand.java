package io.raftlessons.site.interpreter;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;

/**
 * An entry of the JVM's operand stack, as the decoder knows it before the method runs.
 *
 * @param slot the slot that holds the value at run time
 * @param source the instruction that produced the value, or null if the value may come from several
 *     branches
 * @param inputs the operands of the source
 */
record Operand(Kind kind, int slot, @Nullable AbstractInsnNode source, List<Operand> inputs) {
  enum Kind {
    INT,
    REF,
    /** The unused second stack entry of a {@code long} or a {@code double}. */
    FILLER;

    static Kind of(Type type) {
      return Slots.holdsInt(type) ? INT : REF;
    }
  }

  Operand in(int otherSlot) {
    return new Operand(kind, otherSlot, source, inputs);
  }

  /** Returns whether this is a new object whose constructor has not been called. */
  boolean isUnbuilt() {
    return source != null && source.getOpcode() == Opcodes.NEW;
  }
}
