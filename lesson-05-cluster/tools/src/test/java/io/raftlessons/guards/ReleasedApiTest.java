package io.raftlessons.guards;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.runtime.Internal;
import io.raftlessons.runtime.Transport;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.CtField;
import javassist.CtNewMethod;
import javassist.bytecode.MethodInfo;
import javassist.bytecode.MethodParametersAttribute;
import org.junit.jupiter.api.Test;

/**
 * Checks that programs that were written against the user docs of the last release still compile
 * and run.
 *
 * <p>{@code docs/contributing.md} says how to add a release.
 */
class ReleasedApiTest {
  private final ReleasedApi api;

  ReleasedApiTest() throws IOException {
    api = new ReleasedApi();
  }

  @Test
  void programsWrittenForAReleaseStillWork() throws Exception {
    assertThat(DeliberateBreaks.read().without(api.problems(api.names())))
        .as(
            """
            Programs that follow the docs of the last release no longer work. Keep the old \
            signature beside the new one, add no component to a record, and give a new method \
            of an interface a default body. If users gain from the break, record it in %s.""",
            DeliberateBreaks.FILE)
        .isEmpty();
  }

  @Test
  void everyDeliberateBreakHasItsStepInTheChangelog() throws Exception {
    String changelog = Files.readString(Repository.root().resolve("docs/changelog.md"));
    assertThat(DeliberateBreaks.read().withoutStepIn(changelog))
        .as("The changelog lacks the words that %s quotes for these breaks", DeliberateBreaks.FILE)
        .isEmpty();
  }

  @Test
  void deliberateBreakCoversOnlyItsOwnNameAndNeedsAStep() {
    var breaks = new DeliberateBreaks(List.of("a.Early", "> omit `run`", "a.B#run", "a.C"));
    List<String> uncovered = List.of("a.B#runAll METHOD_REMOVED", "a.Cd CLASS_REMOVED");
    List<String> covered = List.of("a.B#run METHOD_REMOVED", "a.C$D#e METHOD_REMOVED");
    assertThat(breaks.without(uncovered)).isEqualTo(uncovered);
    assertThat(breaks.without(covered)).isEmpty();
    assertThat(breaks.withoutStepIn("Then omit\n`run`.")).containsExactly("a.Early");
    assertThat(breaks.withoutStepIn("Nothing")).containsExactly("a.Early", "a.B#run", "a.C");
  }

  /** In a class that implements an interface, a nested type hides the user's type of that name. */
  @Test
  void transportGetsNoFurtherNestedType() {
    assertThat(Transport.class.getClasses()).containsExactly(Transport.Demands.class);
  }

  @Test
  void onlyTheTypesOfTheUserDocsAndOfTheirSignaturesAreCompared() throws Exception {
    assertThat(api.names())
        .contains("snapshots.Raft", "runtime.TcpOptions", "sim.SimDisk", "wire.Entry$Builder")
        .doesNotContain("core.Driver", "sim.Check", "membership.sim.SimGroup");
  }

  @Test
  void interfacesInsideAnInternalInterfaceAreNotCompared() throws Exception {
    assertThat(api.names())
        .contains("emptypage.RaftServer$Outside")
        .doesNotContain("runtime.StreamLayer$Outgoing");
  }

  /** An example of a class that is public only for other modules. */
  @Internal
  public static class Helper {
    public static class Part {}
  }

  @Test
  void fixtureSkipsAnInternalClassAndItsNestedClasses() throws Exception {
    CtClass outer = new ClassPool(true).get(ReleasedApiTest.class.getName());
    assertThat(PromisedTypes.withNestedClasses(outer))
        .extracting(CtClass::getName)
        .containsExactly(outer.getName(), Pair.class.getName());
  }

  @Test
  void releasedClassThatIsDeclaredInternalIsReported() throws Exception {
    String name = "guards.ReleasedApiTest$Helper";
    assertThat(api.problems(List.of(name))).containsExactly(name + " DECLARED_INTERNAL");
  }

  @Test
  void removedMethodIsReported() throws Exception {
    CtClass config = api.released("snapshots.SnapshotConfig");
    config.addMethod(CtNewMethod.make("public void removed() {}", config));
    assertThat(api.problems(List.of("snapshots.SnapshotConfig")))
        .containsExactly("snapshots.SnapshotConfig#removed METHOD_REMOVED");
  }

  @Test
  void removedMethodOfASuperclassIsReportedForItsSubclass() throws Exception {
    CtClass parent = api.released("runtime.NetworkTransport");
    parent.addMethod(CtNewMethod.make("public void removed() {}", parent));
    assertThat(api.problems(List.of("runtime.TcpTransport")))
        .contains("runtime.TcpTransport#removed INHERITED_METHOD_REMOVED");
  }

  @Test
  void newAbstractMethodIsReported() throws Exception {
    CtClass store = api.released("replication.LogStore");
    store.removeMethod(store.getDeclaredMethod("sync"));
    assertThat(api.problems(List.of("replication.LogStore")))
        .containsExactly("replication.LogStore#sync METHOD_ADDED_TO_INTERFACE");
  }

  @Test
  void newMethodWithABodyIsNotReported() throws Exception {
    CtClass config = api.released("snapshots.SnapshotConfig");
    config.removeMethod(config.getDeclaredMethod("withThreshold"));
    assertThat(api.problems(List.of("snapshots.SnapshotConfig"))).isEmpty();
  }

  @Test
  void newFieldOfAMessageIsNotReported() throws Exception {
    CtClass entry = api.released("wire.EntryOrBuilder");
    entry.removeMethod(entry.getDeclaredMethod("getIndex"));
    assertThat(api.problems(List.of("wire.EntryOrBuilder"))).isEmpty();
  }

  public record Pair(int left, int right) {}

  @Test
  void changedRecordComponentsAreReported() throws Exception {
    String name = "guards.ReleasedApiTest$Pair";
    MethodInfo constructor = api.released(name).getConstructors()[0].getMethodInfo();
    String[] components = {"right", "left"};
    constructor.addAttribute(
        new MethodParametersAttribute(constructor.getConstPool(), components, new int[2]));
    assertThat(api.problems(List.of(name)))
        .containsExactly(name + " COMPONENTS_CHANGED from [right, left]");
  }

  @Test
  void newEnumConstantIsReported() throws Exception {
    CtClass role = api.released("core.Role");
    role.removeField(role.getField("LEADER"));
    assertThat(api.problems(List.of("core.Role"))).containsExactly("core.Role CASE_ADDED");
  }

  @Test
  void changedFieldNumberIsReported() throws Exception {
    CtClass entry = api.released("wire.Entry");
    entry.removeField(entry.getField("INDEX_FIELD_NUMBER"));
    CtField other = CtField.make("public static final int INDEX_FIELD_NUMBER = 9;", entry);
    entry.addField(other);
    assertThat(api.problems(List.of("wire.Entry")))
        .containsExactly("wire.Entry#INDEX_FIELD_NUMBER CONSTANT_CHANGED");
  }
}
