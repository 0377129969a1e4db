package io.raftlessons.substitutes.org.eclipse.jdt.internal.compiler;

import org.eclipse.jdt.internal.compiler.Compiler;
import org.eclipse.jdt.internal.compiler.ast.CompilationUnitDeclaration;
import org.jspecify.annotations.Nullable;

/** Keeps a second thread out of the program. ecj uses this class only if it is told to. */
public class ProcessTaskManager {
  @Nullable CompilationUnitDeclaration unitToProcess;

  public ProcessTaskManager(Compiler compiler, int startingIndex) {
    throw new UnsupportedOperationException("the browser compiles with one thread");
  }

  public @Nullable CompilationUnitDeclaration removeNextUnit() {
    return unitToProcess;
  }

  public void shutdown() {}
}
