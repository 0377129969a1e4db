package io.raftlessons.snapshots.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the snapshot store that the guide names as a model uses only the public API. */
@Tag("slow")
@Tag("release")
class OwnStoreTest {
  private static final Path MODEL =
      Path.of("src/main/java/io/raftlessons/snapshots/InmemSnapshotStore.java");

  @Test
  void copyOfSnapshotStoreCompilesOutsideItsPackage(@TempDir Path directory) throws IOException {
    String source = Files.readString(MODEL).replaceFirst("package (.*);", "import $1.*;");
    Path copy = Files.writeString(directory.resolve(MODEL.getFileName()), source);
    String[] arguments = {
      "-proc:none", "-cp", System.getProperty("java.class.path"), copy.toString()
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
  }
}
