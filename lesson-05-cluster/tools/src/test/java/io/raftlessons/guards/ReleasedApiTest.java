package io.raftlessons.guards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlessons.runtime.Internal;
import io.raftlessons.runtime.Transport;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.CtField;
import javassist.CtNewMethod;
import javassist.Modifier;
import javassist.bytecode.AnnotationsAttribute;
import javassist.bytecode.MethodInfo;
import javassist.bytecode.MethodParametersAttribute;
import org.junit.jupiter.api.Test;

/**
 * Checks that programs that were written against a release still compile and run.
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
    assertThat(api.problems(api.names()))
        .as(
            """
            Programs that were written against a release no longer work. Keep the old \
            signature beside the new one, add no component to a record, \
            and give a new method of an interface a default body.""")
        .isEmpty();
  }

  /** In a class that implements an interface, a nested type hides the user's type of that name. */
  @Test
  void transportGetsNoFurtherNestedType() {
    assertThat(Transport.class.getClasses()).containsExactly(Transport.Demands.class);
  }

  @Test
  void simulatorsHelpersAndGeneratedClassesAreCompared() throws Exception {
    assertThat(api.names())
        .contains(
            "sim.SimDisk",
            "membership.sim.SimGroup",
            "runtime.StoreLock$Query",
            "wire.Entry$Builder");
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
    ClassPool pool = new ClassPool(true);
    String outer = ReleasedApiTest.class.getName();
    pool.get(outer).setModifiers(Modifier.PUBLIC);
    List<String> names = List.of(Helper.Part.class.getName(), Helper.class.getName(), outer);
    assertThat(ReleasedApiWriter.promised(pool, names)).containsOnlyKeys(outer);
  }

  @Test
  void releasedClassThatIsDeclaredInternalIsReported() throws Exception {
    String name = "guards.ReleasedApiTest$Helper";
    api.released(name).getClassFile().removeAttribute(AnnotationsAttribute.invisibleTag);
    assertThat(api.problems(List.of(name))).containsExactly(name + " DECLARED_INTERNAL");
  }

  @Test
  void removedMethodIsReported() throws Exception {
    CtClass raft = api.released("snapshots.Raft");
    raft.addMethod(CtNewMethod.make("public void removed() {}", raft));
    assertThat(api.problems(List.of("snapshots.Raft")))
        .containsExactly("snapshots.Raft#removed METHOD_REMOVED");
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
    CtClass raft = api.released("snapshots.Raft");
    raft.removeMethod(raft.getDeclaredMethod("restore"));
    assertThat(api.problems(List.of("snapshots.Raft"))).isEmpty();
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
  void fixtureIsNotReplacedByOneThatLacksAClass() {
    assertThatIOException()
        .isThrownBy(() -> ReleasedApiWriter.requireLastApi(ReleasedApi.lastFile(), Set.of()))
        .withMessageContaining("snapshots.Raft CLASS_REMOVED");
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
