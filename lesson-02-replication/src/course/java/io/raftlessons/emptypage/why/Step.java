package io.raftlessons.emptypage.why;

import java.util.List;

/**
 * Our solution of one lesson, with its marks.
 *
 * @param number the number of the lesson
 * @param files the server, and in step 5 also the store, the ingress and the archive
 * @param marks the step's own and its inherited marks, in the order of the files and their lines
 */
public record Step(int number, List<SolutionFile> files, List<Mark> marks) {
  /** Returns the marks of a line, whose number begins at 1. Most lines have one or none. */
  public List<Mark> marksAt(SolutionFile file, int line) {
    return marks.stream()
        .filter(mark -> mark.file().equals(file.path()) && mark.line() == line)
        .toList();
  }

  /** Returns the file that contains a mark of this step. */
  public SolutionFile fileOf(Mark mark) {
    return files.stream().filter(file -> file.path().equals(mark.file())).findAny().orElseThrow();
  }
}
