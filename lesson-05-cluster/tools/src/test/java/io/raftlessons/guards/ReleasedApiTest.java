package io.raftlessons.guards;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.runtime.Internal;
import io.raftlessons.runtime.Transport;
import java.util.List;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.CtField;
import javassist.CtNewMethod;
import javassist.Modifier;
import javassist.bytecode.AnnotationsAttribute;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that programs that were written against a release still compile and run.
 *
 * <p>{@code docs/contributing.md} says how to add a release.
 */
class ReleasedApiTest {
  /** Versions 0.8 and 0.9 have released different components, and a record cannot have both. */
  private static final String SNAPSHOT_CONFIG =
      "snapshots.SnapshotConfig COMPONENTS_CHANGED from"
          + " [threshold, interval, trailing, maxChunkBytes, maxBytesPerSecond]";

  private final ReleasedApi api = new ReleasedApi("0.4.0");

  @ParameterizedTest
  @MethodSource("io.raftlessons.guards.ReleasedApi#versions")
  void programsWrittenForAReleaseStillWork(String version) throws Exception {
    ReleasedApi release = new ReleasedApi(version);
    assertThat(release.problems(release.names()))
        .filteredOn(problem -> !problem.equals(SNAPSHOT_CONFIG))
        .as(
            """
            Programs that were written against version %s no longer work. Keep the old \
            signature beside the new one, add no component to a record, \
            and give a new method of an interface a default body.""",
            version)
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
    assertThat(new ReleasedApi("0.5.0").names())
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

  @Test
  void newRecordComponentIsReported() throws Exception {
    assertThat(api.problems(List.of("snapshots.SnapshotConfig"))).containsExactly(SNAPSHOT_CONFIG);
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
