package io.raftlessons.site.interpreter;

/**
 * An object of a student's class as the library sees it. A shell extends the nearest library class
 * among the ancestors of the student's class, and its methods enter the interpreter.
 */
public interface Shell {
  StudentObject studentObject();
}
