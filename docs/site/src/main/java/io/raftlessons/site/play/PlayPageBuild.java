package io.raftlessons.site.play;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.play.BugToFind;
import io.raftlessons.course.play.PlayPage;
import io.raftlessons.course.trace.Resources;
import io.raftlessons.site.javascript.JavaScriptBuild;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Compiles the servers of all lessons to JavaScript, and writes {@code docs/play.html}. */
public final class PlayPageBuild {
  private PlayPageBuild() {}

  public static void write() throws IOException {
    Path directory = Files.createTempDirectory(Path.of("target"), "play-classes");
    BugSwitches switches = new BugSwitches();
    for (BugToFind bug : BugToFind.all()) {
      switches.add(bug.bug());
    }
    switches.write(directory);
    Path lesson = Lesson.current().directory();
    String protobuf = Files.readString(lesson.resolve("src/dist/licenses/protobuf-java.txt"));
    String teaVm =
        Resources.text(PlayPageBuild.class, "/io/raftlessons/site/pages/licenses/teavm-notice.txt");
    // The names in the script must not become global, because the page has names of its own.
    String servers =
        """
        const answer = (() => {
        /* This script contains protobuf-java. %s */
        /* This script contains parts of TeaVM, under the Apache License 2.0
        (https://www.apache.org/licenses/LICENSE-2.0). TeaVM's notice follows.

        %s */
        %s
        return answer;
        })();
        """
            .formatted(
                protobuf,
                teaVm,
                new JavaScriptBuild(BrowserServers.class).generated(directory).script());
    Files.writeString(
        lesson.resolveSibling("docs/play.html"),
        PlayPage.html(BrowserServers.LESSONS, servers.replace("</script", "<\\/script")));
  }
}
