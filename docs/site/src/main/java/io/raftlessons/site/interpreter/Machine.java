package io.raftlessons.site.interpreter;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs decoded instructions. All frames lie in one stack of {@link Slots}, and the frame of a
 * callee begins at the caller's first argument. As on the JVM, a {@code long} or a {@code double}
 * takes two slots. A call among the student's methods does not recurse, so the small stack of
 * JavaScript does not limit its depth.
 */
@SuppressWarnings("ReferenceEquality")
final class Machine {
  private static final int MAX_DEPTH = 8_000;
  private static final int MAX_SLOTS = 48_000;

  /** The number of slots above the last frame, into which the library writes a call's arguments. */
  private static final int ARGUMENT_SLOTS = 256;

  /** The JVM's limit for the length of a stack trace. */
  private static final int MAX_TRACE = 1_024;

  final int[] ints = new int[MAX_SLOTS + ARGUMENT_SLOTS];
  final Object[] refs = new Object[MAX_SLOTS + ARGUMENT_SLOTS];

  private final Host host;
  private final Runnable eachTurn;

  /**
   * The call instruction of each suspended frame, outermost first. Entry 0 is null, because
   * compiled code has called the outermost frame.
   */
  private final Instruction[] callers = new Instruction[MAX_DEPTH];

  /** The number of entries in {@link #callers}. */
  private int depth;

  /** The number of outer frames that {@link #stack} leaves out. */
  private int hiddenDepth;

  /** The running instruction, or null if none of the student's code runs. */
  private @Nullable Instruction current;

  /** The first slot of the running frame. */
  private int frame;

  /** The latest exception that {@link #traced} has handled; null before the first one. */
  private @Nullable Throwable lastFailure;

  /** The number of calls of {@link #run} that began while no frame was running. */
  int entries;

  Machine(Host host, Runnable eachTurn) {
    this.host = host;
    this.eachTurn = eachTurn;
  }

  int firstFreeSlot() {
    return current == null ? 0 : frame + current.method.frameSize;
  }

  /** Runs a method whose arguments begin at a slot, and leaves its result in that slot. */
  void run(Code code, int at) {
    Instruction outer = current;
    int outerFrame = frame;
    int outerDepth = depth;
    entries += outerDepth == 0 ? 1 : 0;
    try {
      Instruction next = enter(code, at);
      while (true) {
        try {
          execute(next, outerDepth + 1);
          return;
        } catch (Throwable failure) {
          next = unwind(traced(failure), outerDepth + 1);
        }
      }
    } finally {
      current = outer;
      frame = outerFrame;
      depth = outerDepth;
    }
  }

  /** Runs a task in which {@link #stack} leaves out the frames that are running now. */
  void runWithOwnStack(Runnable task) {
    int outer = hiddenDepth;
    hiddenDepth = depth;
    try {
      task.run();
    } finally {
      hiddenDepth = outer;
    }
  }

  /** Returns the running frames. The innermost frame comes first. */
  StackTraceElement[] stack() {
    List<StackTraceElement> trace = new ArrayList<>();
    for (int level = depth; level > hiddenDepth && trace.size() < MAX_TRACE; level--) {
      Instruction at = level == depth ? current : callers[level];
      if (at != null && !DynamicCalls.isHelper(at.method.owner.node)) {
        trace.add(at.traceElement());
      }
    }
    return trace.toArray(new StackTraceElement[0]);
  }

  /** Translates a failure into a Java exception whose stack trace has the student's frames. */
  private Throwable traced(Throwable failure) {
    if (failure != lastFailure) {
      Throwable translated = Failures.translate(failure);
      StackTraceElement[] known = translated.getStackTrace();
      Linker linker = Objects.requireNonNull(current).method.owner.linker;
      // An exception keeps the frames of its creation or first throw in the student's code.
      if (known.length == 0
          || linker.studentClass(known[0].getClassName().replace('.', '/')) == null) {
        translated.setStackTrace(stack());
      }
      lastFailure = translated;
      return translated;
    }
    return failure;
  }

  /** Pushes a frame, and returns its first instruction. */
  @SuppressWarnings("NullAway") // the lowest caller is null
  private Instruction enter(Code code, int at) {
    if (depth == MAX_DEPTH || at + code.frameSize > MAX_SLOTS) {
      throw new StackOverflowError();
    }
    Instruction first = code.first();
    callers[depth++] = current;
    frame = at;
    current = first;
    return first;
  }

  /** Pops a frame, and returns the call that had pushed it. */
  private Instruction leave() {
    Instruction call = callers[--depth];
    frame -= call.a;
    current = call;
    return call;
  }

  /**
   * Pops frames until one has a handler for an exception, and returns that handler. Throws the
   * exception if the frame at the depth {@code floor} has no handler either.
   */
  private Instruction unwind(Throwable failure, int floor) {
    for (Instruction at = Objects.requireNonNull(current); ; at = leave()) {
      for (Code.Handler handler : at.method.handlers) {
        if (handler.from() <= at.position
            && at.position < handler.to()
            && handler.type().isInstance(failure)) {
          refs[frame + at.method.node.maxLocals] = failure;
          return handler.first();
        }
      }
      if (depth == floor) {
        throw Failures.raise(failure);
      }
    }
  }

  /**
   * Runs until the frame at the depth {@code floor} returns. This loop takes most of the time, so
   * it has only the frequent operations and no {@code try}.
   */
  private void execute(Instruction first, int floor) {
    int[] ints = this.ints;
    Object[] refs = this.refs;
    int base = frame;
    // Caches the fields of the last object, because most accesses are to the same one. The cache
    // starts with the machine as its key, which matches neither null nor a student's object.
    Object recent = this;
    StudentObject fields = first.method.owner.statics;
    Instruction next = first;
    while (true) {
      Instruction in = next;
      current = in;
      next = in.next;
      int a = base + in.a;
      switch (in.op) {
        case Op.MOVE_INT -> ints[base + in.to] = ints[a];
        case Op.MOVE_REF -> refs[base + in.to] = refs[a];
        case Op.CONSTANT_INT -> ints[base + in.to] = in.number;
        case Op.CONSTANT_REF -> refs[base + in.to] = in.constant;
        case Op.INCREMENT -> ints[base + in.to] += in.number;
        case Op.ADD -> ints[base + in.to] = ints[a] + ints[base + in.b];
        case Op.SUBTRACT -> ints[base + in.to] = ints[a] - ints[base + in.b];
        case Op.ARITHMETIC -> Arithmetic.run(in.number, ints, refs, base + in.to, a, base + in.b);
        case Op.IF_ZERO -> next = ints[a] == 0 ? in.target : next;
        case Op.IF_NEGATIVE -> next = ints[a] < 0 ? in.target : next;
        case Op.IF_POSITIVE -> next = ints[a] > 0 ? in.target : next;
        case Op.IF_EQUAL -> next = ints[a] == ints[base + in.b] ? in.target : next;
        case Op.IF_LESS -> next = ints[a] < ints[base + in.b] ? in.target : next;
        case Op.IF_GREATER -> next = ints[a] > ints[base + in.b] ? in.target : next;
        case Op.IF_SAME -> next = refs[a] == refs[base + in.b] ? in.target : next;
        case Op.IF_NULL -> next = refs[a] == null ? in.target : next;
        case Op.TURN -> eachTurn.run();
        case Op.GET_INT, Op.GET_REF, Op.PUT_INT, Op.PUT_REF, Op.CALL_VIRTUAL -> {
          if (refs[a] != recent) {
            fields = StudentObject.of(notNull(refs[a], in));
            recent = refs[a];
          }
          switch (in.op) {
            case Op.GET_INT -> ints[base + in.to] = fields.ints[in.number];
            case Op.GET_REF -> refs[base + in.to] = fields.refs[in.number];
            case Op.PUT_INT -> fields.ints[in.number] = ints[base + in.b];
            case Op.PUT_REF -> fields.refs[in.number] = refs[base + in.b];
            default -> {
              next = callVirtual(in, fields.type, a);
              base = frame;
            }
          }
        }
        case Op.GET_STATIC_INT -> ints[base + in.to] = statics(in).ints[in.number];
        case Op.GET_STATIC_REF -> refs[base + in.to] = statics(in).refs[in.number];
        case Op.CALL_STATIC, Op.CALL_DIRECT -> {
          if (in.op == Op.CALL_DIRECT) {
            notNull(refs[a], in);
          } else if (!in.owner.initialized) {
            in.owner.initialize();
          }
          next = enter(in.directCallee(), a);
          base = a;
        }
        case Op.CALL_LIBRARY, Op.CALL_LIBRARY_ON_OBJECT -> {
          if (in.op == Op.CALL_LIBRARY_ON_OBJECT) {
            notNull(refs[a], in);
          }
          host.call(in.number, ints, refs, a);
        }
        case Op.RETURN, Op.RETURN_INT, Op.RETURN_REF -> {
          if (in.op == Op.RETURN_INT) {
            ints[base] = ints[a];
          } else if (in.op == Op.RETURN_REF) {
            refs[base] = refs[a];
          }
          if (depth == floor) {
            return;
          }
          next = leave().next;
          base = frame;
        }
        case Op.CAST -> {
          if (refs[a] != null && !in.accepts(refs[a], host)) {
            throw Failures.wrongClass(refs[a].getClass().getName(), in.type.getName());
          }
        }
        case Op.INSTANCE_OF ->
            ints[base + in.to] = refs[a] != null && in.accepts(refs[a], host) ? 1 : 0;
        case Op.ARRAY -> ArrayAccess.run(in, notNull(refs[a], in), ints, refs, base);
        default -> next = executeRare(in, a);
      }
    }
  }

  /**
   * Runs an instruction that {@link #execute} does not handle, and returns the next instruction.
   */
  private Instruction executeRare(Instruction in, int a) {
    switch (in.op) {
      case Op.NOTHING -> {}
      case Op.SWITCH -> {
        int index = Arrays.binarySearch(in.keys, ints[a]);
        return index < 0 ? in.next : in.targets[index];
      }
      case Op.PUT_STATIC_INT -> statics(in).ints[in.number] = ints[a];
      case Op.PUT_STATIC_REF -> statics(in).refs[in.number] = refs[a];
      case Op.CALL_INHERITED -> callInherited(in, a);
      case Op.NEW -> {
        in.owner.initialize();
        refs[frame + in.to] = new StudentObject(in.owner, in.owner.instanceLayout);
      }
      case Op.NEW_ARRAY -> refs[frame + in.to] = ArrayAccess.create(in.type, ints, a, in.number);
      case Op.CHECK_NOT_NULL -> notNull(refs[a], in);
      case Op.THROW -> throw Failures.raise((Throwable) notNull(refs[a], in));
      case Op.FILL_TRACE -> ((Throwable) refs[a]).setStackTrace(stack());
      case Op.UNSUPPORTED -> throw (Unsupported) in.constant;
      default -> throw new IllegalStateException("unknown operation " + in.op);
    }
    return in.next;
  }

  /** Calls a method of a student's object, and returns the next instruction. */
  private Instruction callVirtual(Instruction in, StudentClass receiver, int a) {
    if (receiver != in.owner) {
      in.callee = receiver.select(in.key);
      if (in.callee == null) {
        in.number = receiver.libraryMethod(in.key);
      }
      in.owner = receiver;
    }
    if (in.callee != null) {
      return enter(in.callee, a);
    }
    host.call(in.number, ints, refs, a);
    return in.next;
  }

  /** Calls {@code super.method(...)} of the library. The shell then skips the student's method. */
  private void callInherited(Instruction in, int a) {
    StudentObject receiver = StudentObject.of(refs[a]);
    receiver.inherited = in.key;
    try {
      host.call(in.number, ints, refs, a);
    } finally {
      receiver.inherited = null;
    }
  }

  private static StudentObject statics(Instruction in) {
    if (!in.owner.initialized) {
      in.owner.initialize();
    }
    return in.owner.statics;
  }

  private static Object notNull(@Nullable Object value, Instruction in) {
    if (value == null) {
      throw new NullPointerException(NullMessage.of(in));
    }
    return value;
  }
}
