package io.raftlessons.course;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the exercises that a student must solve before a graded test can pass, such as {@code 1.3}.
 * The test grades the first of these exercises. On a class, the annotation applies to all tests in
 * this class. The test does not run until the student has started all of these exercises.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface Exercise {
  /** Returns the ids of the exercises. */
  String[] value();
}
