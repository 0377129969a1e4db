package io.raftlessons.course.exercise;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * A method that a student writes. The reference's class has the solution, and its superclass
 * declares the method and describes what it must do.
 *
 * @param part the class that the method belongs to
 * @param name the name of the method, such as {@code onRequestVote}
 */
public record ExerciseMethod(StudentPart part, String name) {
  /** Matches an inline tag of Javadoc: its name, the blank or the line break, and its content. */
  private static final Pattern INLINE_TAG =
      Pattern.compile("\\{@(\\w+)(\n +\\* +| )((?:[^{}]|\\{[^{}]*\\})*)\\}");

  /**
   * Parses a name such as {@code election.ReferenceElection#onRequestVote}. The class may belong to
   * a later lesson, which is not on the class path.
   */
  static ExerciseMethod of(Lesson lesson, String text) {
    String[] names = text.split("#");
    return new ExerciseMethod(new StudentPart(lesson, names[0]), names[1]);
  }

  /** Returns the descriptors of the methods of this name in the class file of the reference. */
  List<String> descriptors() {
    List<String> found = new ArrayList<>();
    String file = "/" + part.solution().replace('.', '/') + ".class";
    try (InputStream in = ExerciseMethod.class.getResourceAsStream(file)) {
      if (in == null) {
        throw new IllegalArgumentException("there is no class " + part.solution());
      }
      new ClassReader(in.readAllBytes())
          .accept(
              new ClassVisitor(Opcodes.ASM9) {
                @Override
                public @Nullable MethodVisitor visitMethod(
                    int access,
                    String method,
                    String descriptor,
                    @Nullable String signature,
                    String[] thrown) {
                  if (method.equals(name) && (access & Opcodes.ACC_BRIDGE) == 0) {
                    found.add(descriptor);
                  }
                  return null;
                }
              },
              ClassReader.SKIP_CODE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (found.isEmpty()) {
      throw new IllegalArgumentException(part.solution() + " has no method " + name);
    }
    return found;
  }

  /** Returns the description of the method and its signature, as the student's class needs them. */
  public List<String> contract() throws IOException {
    List<String> lines = new ArrayList<>(lines(part.base()));
    String declaration =
        lines.stream().dropWhile(line -> !isDeclaration(line)).collect(Collectors.joining("\n"));
    lines = new ArrayList<>(lines.stream().takeWhile(line -> !isDeclaration(line)).toList());
    if (!lines.contains("  @Override")) {
      lines.add("  @Override");
    }
    String visible = declaration.matches("(?s)  (public|protected) .*") ? "" : "public ";
    lines.addAll(
        ("  " + visible + declaration.strip())
            .replace("abstract ", "")
            .replaceFirst("(?s);.*", "")
            .lines()
            .toList());
    return lines;
  }

  /** Returns the {@link #contract} for a reader of plain text, without Javadoc's inline tags. */
  List<String> plainContract() throws IOException {
    return withoutInlineTags(String.join("\n", contract())).lines().toList();
  }

  /** Replaces each inline tag with its content. The formatter may have wrapped a tag. */
  static String withoutInlineTags(String comment) {
    Matcher tag = INLINE_TAG.matcher(comment);
    StringBuilder plain = new StringBuilder();
    int end = 0;
    while (tag.find()) {
      String before = comment.substring(end, tag.start());
      String content = tag.group(3);
      plain.append(tag.group(2).equals(" ") ? before : before.stripTrailing() + tag.group(2));
      plain.append(
          tag.group(1).startsWith("link")
              ? content.replaceFirst("^#", "").replace('#', '.')
              : content);
      end = tag.end();
    }
    return plain + comment.substring(end);
  }

  /** Returns the reference's method. */
  public List<String> solution() throws IOException {
    return lines(part.reference());
  }

  /** Returns whether these lines of a source file contain the reference's method. */
  boolean isIn(Path file, List<String> lines) {
    return file.equals(part.reference()) && lines.stream().anyMatch(this::isDeclaration);
  }

  /** Returns the lines of the method in a file, with its Javadoc and its annotations. */
  private List<String> lines(Path file) throws IOException {
    List<String> all = TextFile.readLines(file);
    int at = 0;
    while (at < all.size() && !isDeclaration(all.get(at))) {
      at++;
    }
    if (at == all.size()) {
      throw new IllegalArgumentException(file + " has no method " + name);
    }
    int first = at;
    while (all.get(first - 1).startsWith("  ")) {
      first--;
    }
    int last = at;
    while (!all.get(last).matches(".*[;{]")) {
      last++;
    }
    if (all.get(last).endsWith("{")) {
      last += all.subList(last, all.size()).indexOf("  }");
    }
    return all.subList(first, last + 1);
  }

  /** The sources have a uniform format: only members of the class have two blanks before them. */
  private boolean isDeclaration(String line) {
    return Pattern.matches("  \\w[^=;(]*\\b" + name + "\\(.*", line);
  }

  @Override
  public String toString() {
    return part.name() + "." + name;
  }
}
