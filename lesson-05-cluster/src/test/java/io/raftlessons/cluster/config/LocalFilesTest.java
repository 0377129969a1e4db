package io.raftlessons.cluster.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalFilesTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"?, id 1234", "alice, alice (id 1234)"})
  void userIsNamedWithTheEffectiveId(String name, String expected) throws IOException {
    Path status =
        Files.writeString(
            directory.resolve("status"), "Name:\tjava\nUid:\t7\t1234\t7\t1234\nGid:\t0\t0\t0\t0\n");

    assertThat(LocalFiles.user(name, status)).isEqualTo(expected);
  }

  @Test
  void userHasOnlyANameOnSystemsWithoutAStatusFile() {
    assertThat(LocalFiles.user("alice", directory.resolve("missing"))).isEqualTo("alice");
  }
}
