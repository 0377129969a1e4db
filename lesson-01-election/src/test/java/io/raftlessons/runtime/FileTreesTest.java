package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class FileTreesTest {
  @TempDir Path root;
  @TempDir Path outside;

  @Test
  void deletionTakesNestedDirectoriesAndCanBeRepeated() throws IOException {
    Files.createFile(Files.createDirectories(root.resolve("a/b/c")).resolve("file"));
    FileTrees.delete(root.resolve("a"));
    FileTrees.delete(root.resolve("a"));
    assertThat(root).isEmptyDirectory();
  }

  @Test
  void emptiedDirectoryStays() throws IOException {
    Files.createFile(Files.createDirectories(root.resolve("a/b")).resolve("file"));
    FileTrees.deleteContent(root);
    assertThat(root).isEmptyDirectory();
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege")
  void symbolicLinksAreDeletedAndTheirTargetsStay() throws IOException {
    Path kept = Files.createFile(outside.resolve("kept"));
    Path tree = Files.createDirectory(root.resolve("tree"));
    Files.createSymbolicLink(tree.resolve("inner"), outside);
    Files.createSymbolicLink(tree.resolve("dangling"), root.resolve("nowhere"));
    Path link = Files.createSymbolicLink(root.resolve("link"), outside);
    FileTrees.deleteContent(link);
    FileTrees.delete(link);
    FileTrees.delete(tree);
    assertThat(root).isEmptyDirectory();
    assertThat(kept).exists();
  }
}
