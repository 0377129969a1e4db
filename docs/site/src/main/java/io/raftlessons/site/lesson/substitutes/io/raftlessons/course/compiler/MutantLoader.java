package io.raftlessons.site.lesson.substitutes.io.raftlessons.course.compiler;

import io.raftlessons.site.lesson.StudentServers;
import java.util.Map;

/** Starts a new interpreter, in which the student's classes have new static fields. */
public final class MutantLoader extends ClassLoader {
  public MutantLoader(Map<String, byte[]> mutant, ClassLoader parent) {
    super(parent);
    StudentServers.restart();
  }
}
