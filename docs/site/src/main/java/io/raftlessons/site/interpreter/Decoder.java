package io.raftlessons.site.interpreter;

import static org.objectweb.asm.Opcodes.*;

import io.raftlessons.site.interpreter.Operand.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.IincInsnNode;
import org.objectweb.asm.tree.IntInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.LookupSwitchInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MultiANewArrayInsnNode;
import org.objectweb.asm.tree.TableSwitchInsnNode;
import org.objectweb.asm.tree.TryCatchBlockNode;
import org.objectweb.asm.tree.VarInsnNode;

/**
 * Turns the bytecode of one method into {@link Instruction}s, block by block. The decoder assigns
 * the slots of the operands. The {@link Linker} completes the instructions that name a class, a
 * field or a method.
 */
final class Decoder {
  private static final Type OBJECT = Type.getObjectType("java/lang/Object");

  /** The operand type of each instruction in a family such as ILOAD to ALOAD, in opcode order. */
  private static final Type[] FAMILY = {
    Type.INT_TYPE, Type.LONG_TYPE, Type.FLOAT_TYPE, Type.DOUBLE_TYPE, OBJECT
  };

  /** A reachable block that waits to be decoded, with the operand stack at its start. */
  private record Block(Instruction head, List<Operand> stack) {}

  private final Code method;
  private final Linker linker;
  private final AbstractInsnNode[] nodes;
  private final int[] lines;
  private final OperandStack stack;
  private final Set<LabelNode> jumpTargets = new HashSet<>();

  /** The first instruction of each block, which is always an {@link Op#NOTHING}, by position. */
  private final Map<Integer, Instruction> heads = new HashMap<>();

  private final Deque<Block> open = new ArrayDeque<>();
  private final List<Instruction> emitted = new ArrayList<>();

  /** The index in the method of the bytecode instruction that is being decoded. */
  private int position;

  /** The latest instruction of the current block; null after the block has ended. */
  private @Nullable Instruction last;

  Decoder(Code method) {
    this.method = method;
    linker = method.owner.linker;
    nodes = method.node.instructions.toArray();
    lines = new int[nodes.length];
    stack = new OperandStack(method.node.maxLocals, this::move);
    int line = 0;
    for (int i = 0; i < nodes.length; i++) {
      if (nodes[i] instanceof LineNumberNode number) {
        line = number.line;
      } else if (nodes[i] instanceof JumpInsnNode jump) {
        jumpTargets.add(jump.label);
      } else if (nodes[i] instanceof TableSwitchInsnNode table) {
        jumpTargets.addAll(table.labels);
        jumpTargets.add(table.dflt);
      } else if (nodes[i] instanceof LookupSwitchInsnNode lookup) {
        jumpTargets.addAll(lookup.labels);
        jumpTargets.add(lookup.dflt);
      }
      lines[i] = line;
    }
  }

  /**
   * Decodes the method, and returns its first instruction. Stores the exception handlers and the
   * places that the browser cannot run in the method's {@link Code}.
   */
  Instruction decode() {
    Instruction first = block(0);
    stack.push(OBJECT, stack.top(), null, List.of());
    for (TryCatchBlockNode handler : method.node.tryCatchBlocks) {
      addHandler(handler);
    }
    while (!open.isEmpty()) {
      Block block = open.remove();
      stack.restore(block.stack());
      last = block.head();
      for (position = block.head().position; last != null; position++) {
        if (position > block.head().position && jumpTargets.contains(nodes[position])) {
          continueAt(position);
        } else if (nodes[position].getOpcode() > NOP) {
          decode(nodes[position]);
        }
      }
    }
    for (Instruction instruction : emitted) {
      instruction.next = skipIdle(instruction.next);
      instruction.target = skipIdle(instruction.target);
    }
    return skipIdle(first);
  }

  /**
   * Returns the first instruction that is not a {@link Op#NOTHING}. The search ends, because each
   * loop contains a {@link Op#TURN}.
   */
  private static Instruction skipIdle(Instruction from) {
    Instruction instruction = from;
    while (instruction != null && instruction.op == Op.NOTHING) {
      instruction = instruction.next;
    }
    return instruction == null ? from : instruction;
  }

  private void addHandler(TryCatchBlockNode handler) {
    position = indexOf(handler.handler);
    try {
      Class<?> type = handler.type == null ? Throwable.class : linker.classOf(handler.type);
      method.handlers.add(
          new Code.Handler(indexOf(handler.start), indexOf(handler.end), type, block(position)));
    } catch (Unsupported unsupported) {
      report(unsupported, lines[Math.min(position + 1, lines.length - 1)]);
    }
  }

  private void decode(AbstractInsnNode node) {
    int opcode = node.getOpcode();
    if (opcode <= LDC) {
      constant(node);
    } else if (node instanceof VarInsnNode variable) {
      variable(variable);
    } else if (opcode <= SALOAD) {
      Type element = opcode <= AALOAD ? FAMILY[opcode - IALOAD] : Type.INT_TYPE;
      operation(Op.ARRAY, 2, element).number = opcode;
    } else if (opcode <= SASTORE) {
      operation(Op.ARRAY, 3, Type.VOID_TYPE).number = opcode;
    } else if (opcode <= SWAP) {
      reorder(opcode);
    } else if (node instanceof IincInsnNode increment) {
      stack.release(increment.var);
      Instruction instruction = emit(Op.INCREMENT);
      instruction.to = increment.var;
      instruction.number = increment.incr;
    } else if (opcode <= DCMPG) {
      int op = opcode == IADD ? Op.ADD : opcode == ISUB ? Op.SUBTRACT : Op.ARITHMETIC;
      operation(op, Arithmetic.operandCount(opcode), Arithmetic.resultType(opcode)).number = opcode;
    } else if (node instanceof JumpInsnNode jump) {
      jump(jump);
    } else if (node instanceof TableSwitchInsnNode table) {
      List<Integer> keys = new ArrayList<>();
      for (int i = 0; i < table.labels.size(); i++) {
        keys.add(table.min + i);
      }
      choice(keys, table.labels, table.dflt);
    } else if (node instanceof LookupSwitchInsnNode lookup) {
      choice(lookup.keys, lookup.labels, lookup.dflt);
    } else if (opcode <= RETURN) {
      leave(opcode);
    } else if (node instanceof FieldInsnNode field) {
      field(field);
    } else if (node instanceof MethodInsnNode call) {
      call(call);
    } else {
      object(node);
    }
  }

  private void constant(AbstractInsnNode node) {
    int opcode = node.getOpcode();
    if (opcode == ACONST_NULL) {
      operation(Op.CONSTANT_REF, 0, OBJECT);
      return;
    }
    Object value = constantOf(node);
    if (value instanceof Integer number) {
      operation(Op.CONSTANT_INT, 0, Type.INT_TYPE).number = number;
      return;
    }
    boolean wide = value instanceof Long || value instanceof Double;
    Instruction instruction = operation(Op.CONSTANT_REF, 0, wide ? Type.LONG_TYPE : OBJECT);
    instruction.constant = value instanceof String text ? text.intern() : value;
    if (value instanceof Type) {
      link(instruction);
    }
  }

  /** Returns the value that an instruction from ICONST_M1 to LDC pushes. */
  static Object constantOf(AbstractInsnNode node) {
    int opcode = node.getOpcode();
    if (opcode <= ICONST_5) {
      return opcode - ICONST_0;
    } else if (opcode <= LCONST_1) {
      return (long) (opcode - LCONST_0);
    } else if (opcode <= FCONST_2) {
      return (float) (opcode - FCONST_0);
    } else if (opcode <= DCONST_1) {
      return (double) (opcode - DCONST_0);
    } else if (node instanceof IntInsnNode small) {
      return small.operand;
    }
    return ((LdcInsnNode) node).cst;
  }

  private void variable(VarInsnNode node) {
    if (node.getOpcode() <= ALOAD) {
      stack.push(FAMILY[node.getOpcode() - ILOAD], node.var, node, List.of());
      return;
    }
    Operand value = stack.pop();
    if (value.isUnbuilt()) {
      fail(emit(Op.NOTHING), new Unsupported("a try statement in an argument of a constructor"));
    }
    stack.release(node.var);
    move(value.kind(), value.slot(), node.var);
  }

  private void reorder(int opcode) {
    switch (opcode) {
      case POP -> stack.drop(1);
      case POP2 -> stack.drop(2);
      case DUP, DUP_X1, DUP_X2 -> stack.duplicate(1, opcode - DUP);
      case DUP2, DUP2_X1, DUP2_X2 -> stack.duplicate(2, opcode - DUP2);
      default -> { // SWAP
        stack.duplicate(1, 1);
        stack.drop(1);
      }
    }
  }

  private void jump(JumpInsnNode node) {
    int opcode = node.getOpcode();
    int destination = indexOf(node.label);
    if (destination < position) {
      emit(Op.TURN);
    }
    if (opcode == GOTO) {
      continueAt(destination);
      return;
    }
    int op =
        switch (opcode) {
          case IFEQ, IFNE -> Op.IF_ZERO;
          case IFLT, IFGE -> Op.IF_NEGATIVE;
          case IFGT, IFLE -> Op.IF_POSITIVE;
          case IF_ICMPEQ, IF_ICMPNE -> Op.IF_EQUAL;
          case IF_ICMPLT, IF_ICMPGE -> Op.IF_LESS;
          case IF_ICMPGT, IF_ICMPLE -> Op.IF_GREATER;
          case IF_ACMPEQ, IF_ACMPNE -> Op.IF_SAME;
          default -> Op.IF_NULL;
        };
    List<Operand> operands = stack.pop(opcode >= IF_ICMPEQ && opcode <= IF_ACMPNE ? 2 : 1);
    stack.settleAll();
    Instruction branch = emit(op, operands);
    // The JVM's conditions come in pairs, and the second of a pair negates the first.
    boolean negated = opcode == IFNONNULL || (opcode != IFNULL && (opcode - IFEQ) % 2 == 1);
    branch.target = block(negated ? position + 1 : destination);
    branch.next = block(negated ? destination : position + 1);
    last = null;
  }

  private void choice(List<Integer> keys, List<LabelNode> labels, LabelNode otherwise) {
    List<Operand> key = stack.pop(1);
    stack.settleAll();
    Instruction instruction = emit(Op.SWITCH, key);
    instruction.keys = new int[keys.size()];
    instruction.targets = new Instruction[keys.size()];
    for (int i = 0; i < keys.size(); i++) {
      instruction.keys[i] = keys.get(i);
      instruction.targets[i] = block(indexOf(labels.get(i)));
    }
    continueAt(indexOf(otherwise));
  }

  private void leave(int opcode) {
    if (opcode != RETURN) {
      operation(opcode == IRETURN ? Op.RETURN_INT : Op.RETURN_REF, 1, Type.VOID_TYPE);
    } else {
      // A constructor leaves the object in its first slot, where the caller expects a result.
      emit(Op.RETURN);
    }
    last = null;
  }

  private void field(FieldInsnNode node) {
    int opcode = node.getOpcode();
    boolean reads = opcode == GETSTATIC || opcode == GETFIELD;
    int count = (opcode >= GETFIELD ? 1 : 0) + (reads ? 0 : 1);
    boolean isCall = linker.declarerOf(node) == null;
    List<Operand> operands = isCall ? stack.popArguments(count) : stack.pop(count);
    link(operation(Op.NOTHING, operands, reads ? Type.getType(node.desc) : Type.VOID_TYPE));
  }

  private void call(MethodInsnNode node) {
    int count = Type.getArgumentCount(node.desc) + (node.getOpcode() == INVOKESTATIC ? 0 : 1);
    List<Operand> arguments = stack.popArguments(count);
    Instruction call = operation(Op.NOTHING, arguments, Type.getReturnType(node.desc));
    link(call);
    if (node.name.equals("<init>")) {
      // After the call, the result slot holds the constructed object. All copies of the unbuilt
      // object on the stack must refer to that slot.
      if (call.subject.isUnbuilt()) {
        if (linker.isException(node.owner)) {
          emit(Op.FILL_TRACE).a = call.to;
        }
        stack.replace(call.subject, call.to);
      } else {
        move(Kind.REF, call.to, 0);
      }
    }
  }

  private void object(AbstractInsnNode node) {
    switch (node.getOpcode()) {
      case NEW -> link(operation(Op.NEW, 0, OBJECT));
      case NEWARRAY, ANEWARRAY, MULTIANEWARRAY -> {
        int lengths = node instanceof MultiANewArrayInsnNode multi ? multi.dims : 1;
        Instruction instruction = operation(Op.NEW_ARRAY, stack.popArguments(lengths), OBJECT);
        instruction.number = lengths;
        link(instruction);
      }
      case ARRAYLENGTH -> operation(Op.ARRAY, 1, Type.INT_TYPE).number = ARRAYLENGTH;
      case CHECKCAST -> link(emit(Op.CAST, List.of(stack.peek())));
      case INSTANCEOF -> link(operation(Op.INSTANCE_OF, 1, Type.INT_TYPE));
      // There is only one thread, so a lock is always free.
      case MONITORENTER, MONITOREXIT -> operation(Op.CHECK_NOT_NULL, 1, Type.VOID_TYPE);
      case ATHROW -> {
        operation(Op.THROW, 1, Type.VOID_TYPE);
        last = null;
      }
      default -> {
        fail(emit(Op.NOTHING), new Unsupported("the JVM's instruction " + node.getOpcode()));
        last = null;
      }
    }
  }

  private Instruction operation(int op, int operandCount, Type result) {
    return operation(op, stack.pop(operandCount), result);
  }

  /** Emits an instruction whose operands have been popped, and pushes its result. */
  private Instruction operation(int op, List<Operand> operands, Type result) {
    Instruction instruction = emit(op, operands);
    stack.push(result, instruction.to, nodes[position], operands);
    return instruction;
  }

  private Instruction emit(int op, List<Operand> operands) {
    Instruction instruction = emit(op);
    instruction.to = stack.top();
    instruction.a = operands.isEmpty() ? stack.top() : operands.get(0).slot();
    instruction.b = operands.size() > 1 ? operands.get(1).slot() : 0;
    instruction.c = operands.size() > 2 ? operands.get(2).slot() : 0;
    if (!operands.isEmpty()) {
      instruction.subject = operands.get(0);
    }
    return instruction;
  }

  private Instruction emit(int op) {
    Instruction instruction =
        new Instruction(op, method, nodes[position], position, lines[position]);
    if (last != null) {
      last.next = instruction;
    }
    last = instruction;
    emitted.add(instruction);
    return instruction;
  }

  private void move(Kind kind, int from, int to) {
    Instruction move = emit(kind == Kind.INT ? Op.MOVE_INT : Op.MOVE_REF);
    move.a = from;
    move.to = to;
  }

  /** Ends the current block, and makes the block at a position its successor. */
  private void continueAt(int destination) {
    stack.settleAll();
    emit(Op.NOTHING).next = block(destination);
    last = null;
  }

  /**
   * Returns the first instruction of the block at a position. All values on the stack must be in
   * their home slots; see {@link OperandStack#settleAll}.
   */
  private Instruction block(int start) {
    Instruction head = heads.get(start);
    if (head == null) {
      head = new Instruction(Op.NOTHING, method, nodes[start], start, lines[start]);
      heads.put(start, head);
      emitted.add(head);
      open.add(new Block(head, stack.save()));
    }
    return head;
  }

  private int indexOf(LabelNode label) {
    return method.node.instructions.indexOf(label);
  }

  private void link(Instruction instruction) {
    try {
      linker.link(instruction);
    } catch (Unsupported unsupported) {
      fail(instruction, unsupported);
    }
  }

  private void fail(Instruction instruction, Unsupported unsupported) {
    instruction.op = Op.UNSUPPORTED;
    instruction.constant = unsupported;
    report(unsupported, instruction.line);
  }

  private void report(Unsupported unsupported, int line) {
    method.problems.add(
        new Problem(method.owner.file(), line, String.valueOf(unsupported.getMessage())));
  }
}
