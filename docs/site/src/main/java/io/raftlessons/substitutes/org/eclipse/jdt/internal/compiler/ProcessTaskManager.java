package io.raftlessons.substitutes.org.eclipse.jdt.internal.compiler;

import java.util.Collection;
import java.util.List;
import org.eclipse.jdt.internal.compiler.Compiler;
import org.eclipse.jdt.internal.compiler.ast.CompilationUnitDeclaration;
import org.jspecify.annotations.Nullable;

/** Keeps a second thread out of the program. ecj uses this class only if it is told to. */
public class ProcessTaskManager implements AutoCloseable {
  public ProcessTaskManager(Compiler compiler, int startingIndex) {
    throw new UnsupportedOperationException("the browser compiles with one thread");
  }

  public Collection<CompilationUnitDeclaration> removeNextUnits() {
    return List.of();
  }

  public @Nullable CompilationUnitDeclaration getUnitWithError() {
    return null;
  }

  @Override
  public void close() {}
}
