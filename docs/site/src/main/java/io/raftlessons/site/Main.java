package io.raftlessons.site;

import io.raftlessons.course.UsageException;
import io.raftlessons.site.play.PlayPageBuild;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** Runs a command of the site. The working directory must be that of lesson 5. */
public final class Main {
  private static final String USAGE =
      """
      Usage: ./mvnw -q -Psite test [-Dsite.command=COMMAND] [OPTION]...
      Commands:
        site  Writes the course as a web site to lesson-05-cluster/target/course. This is the default.
        play  Writes docs/play.html.
        help  Shows this help.
      Options:
        -Dsite.programs=A,B  Compiles only these programs to JavaScript, and takes the others from
                             earlier builds. An empty list compiles none. The name "stories"
                             stands for the stories of the page "Why is this line here?".
        -Djs.readable=true   Keeps the names of the Java code in the scripts.
      """;

  private Main() {}

  public static void main(String[] args) throws IOException {
    // The Markdown library derives anchors with the default locale, which changes "I" in Turkish.
    Locale.setDefault(Locale.US);
    String command = args.length == 0 ? "site" : args[0];
    try {
      switch (command) {
        case "site" -> SiteBuild.write(System.getProperty("site.programs", SiteBuild.ALL));
        case "play" -> PlayPageBuild.write();
        case "help", "--help" -> System.out.print(USAGE);
        default ->
            throw UsageException.unknown("command", command, List.of("site", "play", "help"));
      }
    } catch (UsageException e) {
      System.err.println(e.getMessage());
      System.exit(2);
    }
  }
}
