package io.raftlessons.site;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.raftlessons.site.javascript.JavaScriptBuild;
import io.raftlessons.site.worker.Page;
import org.junit.jupiter.api.Test;

class JavaScriptBuildTest {
  @Test
  void methodsClassThatJoinsStringsWithPlusFailsTheBuild() {
    JavaScriptBuild build =
        new JavaScriptBuild(Page.class).substitutes("io.raftlessons.site.refused.substitutes");

    assertThatIllegalStateException()
        .isThrownBy(build::script)
        .withMessageContaining("ObjectMethods#greeting contains a lambda or joins strings");
  }
}
