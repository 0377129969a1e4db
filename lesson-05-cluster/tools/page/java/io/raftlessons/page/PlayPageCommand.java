package io.raftlessons.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.play.BugToFind;
import io.raftlessons.course.play.PlayPage;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.teavm.backend.javascript.JSModuleType;
import org.teavm.backend.javascript.JavaScriptTarget;
import org.teavm.classlib.impl.ClasslibSubstitutionPolicy;
import org.teavm.extension.spi.substitution.SubstitutionPolicy;
import org.teavm.model.ClassHolder;
import org.teavm.model.ClassHolderTransformerContext;
import org.teavm.model.ClassReader;
import org.teavm.model.MethodReader;
import org.teavm.model.PreOptimizingClassHolderSource;
import org.teavm.model.ReferenceCache;
import org.teavm.model.util.ModelUtils;
import org.teavm.parsing.ClasspathClassHolderSource;
import org.teavm.parsing.resource.ResourceProvider;
import org.teavm.parsing.substitution.DefaultSubstituteClassNameMapping;
import org.teavm.tooling.ConsoleTeaVMToolLog;
import org.teavm.tooling.TeaVMProblemRenderer;
import org.teavm.vm.TeaVM;
import org.teavm.vm.TeaVMBuilder;

/** Compiles the servers of all lessons to JavaScript, and writes {@code docs/play.html}. */
class PlayPageCommand {
  /**
   * Below this package are substitutes for classes that TeaVM lacks or cannot compile. A class
   * whose name ends in "Methods" only adds or replaces methods, which must not contain lambdas.
   */
  private static final String SUBSTITUTES = PlayPageCommand.class.getPackageName() + ".";

  @TempDir Path directory;

  @Test
  void writesThePage() throws Exception {
    BugSwitches switches = new BugSwitches();
    for (BugToFind bug : BugToFind.all()) {
      switches.add(bug.bug());
    }
    switches.write(directory);
    Path lesson = Lesson.current().directory();
    String protobuf = Files.readString(lesson.resolve("src/dist/licenses/protobuf-java.txt"));
    // The names in the script must not become global, because the page has names of its own.
    String servers =
        """
        const answer = (() => {
        /* This script contains protobuf-java. %s */
        %s
        return answer;
        })();
        """
            .formatted(protobuf, script());
    Files.writeString(
        lesson.resolveSibling("docs/play.html"),
        PlayPage.html(BrowserServers.LESSONS, servers.replace("</script", "<\\/script")));
  }

  private String script() throws Exception {
    List<File> path =
        Stream.concat(
                Stream.of(directory.toFile()),
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                    .map(File::new))
            .toList();
    SubstitutionPolicy ours = sink -> sink.selectClasses(name -> true).packagePrefix(SUBSTITUTES);
    ReferenceCache cache = new ReferenceCache();
    JavaScriptTarget target = new JavaScriptTarget();
    target.setModuleType(JSModuleType.NONE);
    try (ResourceProvider files = ResourceProvider.ofClassPath(path)) {
      TeaVM compiler =
          new TeaVMBuilder(target)
              .setReferenceCache(cache)
              .setResourceProvider(files)
              .setClassSource(
                  new PreOptimizingClassHolderSource(
                      new ClasspathClassHolderSource(
                          files,
                          cache,
                          DefaultSubstituteClassNameMapping.createWithPolicies(
                              List.of(ours, new ClasslibSubstitutionPolicy())))))
              .setObfuscated(true)
              .build();
      compiler.installPlugins();
      compiler.add(PlayPageCommand::addMethods);
      compiler.setEntryPoint(BrowserServers.class.getName());
      compiler.build(directory.toFile(), "servers.js");
      TeaVMProblemRenderer.describeProblems(compiler, new ConsoleTeaVMToolLog(false));
      assertThat(compiler.getProblemProvider().getSevereProblems()).isEmpty();
    }
    return Files.readString(directory.resolve("servers.js"));
  }

  private static void addMethods(ClassHolder type, ClassHolderTransformerContext context) {
    ClassReader more =
        context.getHierarchy().getClassSource().get(SUBSTITUTES + type.getName() + "Methods");
    if (more != null) {
      for (MethodReader method : more.getMethods()) {
        if (!method.getName().startsWith("<")) {
          Optional.ofNullable(type.getMethod(method.getDescriptor())).ifPresent(type::removeMethod);
          type.addMethod(ModelUtils.copyMethod(method));
        }
      }
    }
  }
}
