package io.raftlessons.book;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.TextFile;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.emptypage.lab.Variant;
import io.raftlessons.emptypage.lab.Variant.Edit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Compiles {@code PlainStorage} or {@code PlainSnapshotFile} with some edits, in memory. */
final class ChangedClass extends ClassLoader {
  private ChangedClass() {
    super(ChangedClass.class.getClassLoader());
  }

  static Class<?> of(Class<?> ours, Edit... edits) throws IOException {
    String name = ours.getName().replace('.', '/') + ".java";
    Path file = Variant.ROOT.resolve("lesson-02-replication/src/main/java").resolve(name);
    String source = Variant.oneLine(TextFile.readString(file));
    for (Edit edit : edits) {
      assertThat(source).containsOnlyOnce(edit.find());
      source = source.replace(edit.find(), edit.replace());
    }
    try (MutantCompiler compiler = new MutantCompiler()) {
      var classes = compiler.compile(Map.of(name, source), IllegalStateException::new);
      byte[] code = classes.get(ours.getName());
      return new ChangedClass().defineClass(ours.getName(), code, 0, code.length);
    }
  }

  /** Calls the only constructor of a class. */
  static Object create(Class<?> type, Object argument) {
    try {
      return type.getConstructors()[0].newInstance(argument);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
