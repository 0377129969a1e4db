package io.raftlessons.course.steps;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Assigns a JUnit test to a step of its chapter. The report on an open step quotes the texts. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface InStep {
  int number();

  /** Says what the test does. */
  String check();

  /** Says what a right class does. */
  String expected();
}
