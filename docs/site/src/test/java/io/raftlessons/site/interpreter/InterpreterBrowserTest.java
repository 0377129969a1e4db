package io.raftlessons.site.interpreter;

import com.microsoft.playwright.Page;
import io.raftlessons.browser.Chromium;
import io.raftlessons.site.javascript.SiteFiles;
import io.raftlessons.site.raft.RaftProgram;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the test programs in Chromium, where TeaVM's arithmetic and library stand in for the JDK's.
 * It needs the program {@code raft}, which {@code SiteBuild} builds.
 */
class InterpreterBrowserTest {
  @AutoClose private static Chromium chromium;
  private static Page page;

  @BeforeAll
  static void loadProgram() {
    chromium = Chromium.start();
    page = chromium.browser().newPage();
    page.addScriptTag(new Page.AddScriptTagOptions().setPath(SiteFiles.script(RaftProgram.NAME)));
  }

  @ParameterizedTest
  @MethodSource("io.raftlessons.site.interpreter.TestProgram#all")
  void programPrintsTheSameAsOnTheJvm(TestProgram program) throws ReflectiveOperationException {
    List<String> names = List.copyOf(program.classes().keySet());
    List<String> classes =
        program.classes().values().stream().map(Base64.getEncoder()::encodeToString).toList();

    Object output =
        page.evaluate("([names, classes]) => runProgram(names, classes)", List.of(names, classes));

    program.assertSameAsOnJvm((String) output);
  }
}
