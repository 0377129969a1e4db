package io.raftlessons.site.interpreter;

/** A call from compiled code into the student's code. The caller adds the arguments in order. */
public final class Invocation {
  private final Machine machine;
  private final Code code;

  /** The slot of the first argument, and of the result. */
  private final int first;

  private int next;

  Invocation(Machine machine, Code code) {
    this.machine = machine;
    this.code = code;
    first = machine.firstFreeSlot();
    next = first;
  }

  /** Adds an argument of the type {@code int} or of a smaller type. */
  public Invocation addInt(int value) {
    machine.ints[next++] = value;
    return this;
  }

  /** Adds an argument that is a reference or a boxed {@code float}. */
  public Invocation addRef(Object value) {
    machine.refs[next++] = value;
    return this;
  }

  /** Adds an argument that is a boxed {@code long} or {@code double}. */
  public Invocation addWide(Object value) {
    machine.refs[next] = value;
    next += 2;
    return this;
  }

  /** Runs a method whose result is an {@code int}, is of a smaller type, or is {@code void}. */
  public int runForInt() {
    machine.run(code, first);
    return machine.ints[first];
  }

  /** Runs a constructor, or a method that returns a reference or a boxed number. */
  public Object runForRef() {
    machine.run(code, first);
    return machine.refs[first];
  }
}
