package io.raftlessons.kvstore;

import io.raftlessons.emptypage.replica.SourceBug;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

@Tag("slow")
@Tag("cluster")
class KnownBugsTest {
  @ParameterizedTest(name = "{0}")
  @CsvFileSource(resources = "/emptypage/node-bugs.txt", delimiterString = " | ")
  void knownBugFailsItsTest(String test, String type, String find, String replace)
      throws IOException {
    SourceBug.assertFails("kvstore." + test, "kvstore/" + type, find, replace);
  }
}
