package io.raftlessons.guards;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import javassist.CtClass;
import javassist.CtField;
import javassist.CtNewMethod;
import org.junit.jupiter.api.Test;

/**
 * Checks that programs that were written against a release still compile and run.
 *
 * <p>To replace the released classes by those of a new release, run {@code ./mvnw -q -pl
 * lesson-05-cluster -am test -Dtest=ReleasedApiTest -Dapi.update=}. If the release has new classes
 * that no other class of the API mentions, name them: {@code
 * -Dapi.update=runtime.NewStore,core.NewPart}.
 */
class ReleasedApiTest {
  private final ReleasedApi api = new ReleasedApi();

  @Test
  void programsWrittenForTheReleaseStillWork() throws Exception {
    assertThat(api.problems(ReleasedApi.names()))
        .as(
            """
            Programs that were written against the release no longer work. Keep the old \
            signature beside the new one, and give a new method of an interface a default body.""")
        .isEmpty();
    String added = System.getProperty("api.update");
    if (added != null) {
      ReleasedApi.update(added.isEmpty() ? List.of() : List.of(added.split(",")));
    }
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
