package io.raftlessons.course;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a graded test, and sets how many of the lesson's 100 points it is worth. The tag lets
 * {@code -Dgroups=graded} run only these tests.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@Tag("graded")
public @interface Points {
  /** Returns the number of points. */
  int value();

  /** Returns the section of the score to which the points belong. */
  Section section() default Section.RULES;
}
