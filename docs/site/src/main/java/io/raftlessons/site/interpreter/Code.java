package io.raftlessons.site.interpreter;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.tree.MethodNode;

/** A method that the student wrote. The method is decoded when it first runs. */
final class Code {
  /**
   * A {@code catch} or {@code finally} that covers the positions {@code from <= position < to}.
   *
   * @param type the class of the exceptions that it catches
   */
  record Handler(int from, int to, Class<?> type, Instruction first) {}

  /** The number of extra slots above the operand stack, in which the decoder reorders values. */
  private static final int SPARE_SLOTS = 2;

  final StudentClass owner;
  final MethodNode node;

  /** The number of slots in a frame: local variables first, then the operand stack. */
  final int frameSize;

  final List<Handler> handlers = new ArrayList<>();

  /** The places in this method that the browser cannot run; empty until the method is decoded. */
  final List<Problem> problems = new ArrayList<>();

  private @Nullable Instruction first;

  Code(StudentClass owner, MethodNode node) {
    this.owner = owner;
    this.node = node;
    frameSize = node.maxLocals + node.maxStack + SPARE_SLOTS;
  }

  /** Returns whether the method has at least one of these access flags. */
  boolean has(int flags) {
    return (node.access & flags) != 0;
  }

  Instruction first() {
    if (first == null) {
      first = new Decoder(this).decode();
    }
    return first;
  }
}
