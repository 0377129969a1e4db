package io.raftlessons.substitutes.org.eclipse.jdt.internal.compiler;

import org.eclipse.jdt.internal.compiler.env.ICompilationUnit;

/**
 * Replaces the threads that read many files ahead. With one thread in the program, TeaVM would turn
 * most methods of ecj into coroutines, which are bigger and slower.
 */
public class ReadManager {
  public ReadManager(ICompilationUnit[] files, int length) {}

  public char[] getContents(ICompilationUnit unit) {
    return unit.getContents();
  }

  public void shutdown() {}
}
