package io.raftlessons.site.interpreter;

/**
 * The operations of an {@link Instruction}. The comment beside each operation names the fields of
 * the instruction that the operation uses. The constants are not an enum, because a switch over
 * small integers is much faster in JavaScript.
 */
final class Op {
  static final int NOTHING = 0;
  static final int MOVE_INT = 1; // to = a
  static final int MOVE_REF = 2;
  static final int CONSTANT_INT = 3; // to = number
  static final int CONSTANT_REF = 4; // to = constant
  static final int INCREMENT = 5; // to += number
  static final int ADD = 6; // to = a + b
  static final int SUBTRACT = 7;
  static final int ARITHMETIC = 8; // to = the JVM's operation "number" of a and b

  // A branch continues at "target" if its condition holds for a and b, or for a alone.
  static final int IF_ZERO = 9;
  static final int IF_NEGATIVE = 10;
  static final int IF_POSITIVE = 11;
  static final int IF_EQUAL = 12;
  static final int IF_LESS = 13;
  static final int IF_GREATER = 14;
  static final int IF_SAME = 15;
  static final int IF_NULL = 16;

  static final int SWITCH = 17; // continues at the one of "targets" whose key is a
  static final int TURN = 18; // precedes each backward jump

  static final int GET_INT = 19; // to = field "number" of a
  static final int GET_REF = 20;
  static final int PUT_INT = 21; // field "number" of a = b
  static final int PUT_REF = 22;
  static final int GET_STATIC_INT = 23; // to = field "number" of owner
  static final int GET_STATIC_REF = 24;
  static final int PUT_STATIC_INT = 25; // field "number" of owner = a
  static final int PUT_STATIC_REF = 26;

  // The arguments of a call are in the slots from a on. The result replaces the first of them.
  static final int CALL_STATIC = 27; // of "callee"
  static final int CALL_DIRECT = 28; // of "callee", with a receiver
  static final int CALL_VIRTUAL = 29; // of "key", on an object of a student's class
  static final int CALL_LIBRARY = 30; // of "number"
  static final int CALL_LIBRARY_ON_OBJECT = 31; // of "number", with a receiver
  static final int CALL_INHERITED = 32; // of "number", even if the student has overridden "key"
  static final int RETURN = 33;
  static final int RETURN_INT = 34; // a
  static final int RETURN_REF = 35;

  static final int NEW = 36; // to = an unbuilt object of owner
  static final int CAST = 37; // checks that a is of "type"
  static final int INSTANCE_OF = 38; // to = whether a is of "type"
  static final int ARRAY = 39; // the JVM's operation "number" on the array a, with b and c
  static final int NEW_ARRAY = 40; // to = an array of "type", with "number" lengths from a on
  static final int CHECK_NOT_NULL = 41; // a
  static final int THROW = 42; // a
  static final int UNSUPPORTED = 43; // throws "constant"
  static final int FILL_TRACE = 44; // sets the stack trace of the new exception in a

  private Op() {}
}
