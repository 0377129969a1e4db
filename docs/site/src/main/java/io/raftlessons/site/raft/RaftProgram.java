package io.raftlessons.site.raft;

import io.raftlessons.site.api.StudentApi;
import io.raftlessons.site.bridge.Bridge;
import io.raftlessons.site.javascript.JavaScriptBuild;
import io.raftlessons.site.javascript.SiteFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Compiles {@link BrowserRaft} to JavaScript. */
public final class RaftProgram {
  public static final String NAME = "raft";

  private RaftProgram() {}

  /** Writes the script and the signatures. */
  public static void write() throws IOException {
    Path scratch = Files.createDirectories(Path.of("target", "course-classes", NAME));
    StudentApi api = StudentApi.ofEmptyPage();
    Bridge.write(api, scratch);
    Files.writeString(
        SiteFiles.script(NAME),
        new JavaScriptBuild(BrowserRaft.class)
            .generated(scratch)
            .quickAnalysis()
            // The quick analysis includes this default, although the simulator's host replaces it.
            .omitting(List.of("io.raftlessons.runtime.Host#scheduleWatchdog"))
            .optimized()
            .script());
    Files.write(SiteFiles.signatures(NAME), api.signatures());
  }
}
