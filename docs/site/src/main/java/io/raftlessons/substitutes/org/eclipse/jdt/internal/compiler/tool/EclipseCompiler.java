package io.raftlessons.substitutes.org.eclipse.jdt.internal.compiler.tool;

/** Keeps {@code javax.tools} out of the program. ecj needs only two constants of this class. */
@SuppressWarnings("StaticAssignmentOfThrowable")
public final class EclipseCompiler {
  public static final RuntimeException UNEXPECTED_CONTROL_FLOW =
      new UnsupportedOperationException("Unexpected control flow");
  public static final RuntimeException UNSUPPORTED_OPERATION = new UnsupportedOperationException();

  private EclipseCompiler() {}
}
