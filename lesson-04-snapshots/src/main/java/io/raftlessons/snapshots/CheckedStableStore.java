package io.raftlessons.snapshots;

import io.raftlessons.runtime.StableStore;
import io.raftlessons.wire.HardState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the hard state after each save that sets a field for the first time, and compares the two.
 * A store that keeps only term and vote works at first, but it turns off the checks of disks and
 * groups, and one lost disk then loses acknowledged writes.
 */
final class CheckedStableStore implements StableStore {
  private static final Logger LOG = LoggerFactory.getLogger(CheckedStableStore.class);

  private static final String ADVICE =
      "Keep the data, and correct the store: it must keep every field, for example as the bytes of"
          + " HardState.toByteArray()";

  /**
   * A field of the hard state.
   *
   * @param isRequired false if a store that was written for version 0.19 cannot know the field
   */
  record Field(String name, boolean isRequired, Function<HardState, Object> getter) {
    Object in(HardState state) {
      return getter.apply(state);
    }

    boolean isSetIn(HardState state) {
      return !in(state).equals(in(HardState.getDefaultInstance()));
    }
  }

  /** All fields. They are listed here, because the browser lacks protobuf's reflection. */
  static final List<Field> FIELDS =
      List.of(
          new Field("current_term", true, HardState::getCurrentTerm),
          new Field("voted_for", true, HardState::getVotedFor),
          new Field("storage", true, HardState::getStorage),
          new Field("life", true, HardState::getLife),
          new Field("refused", true, HardState::getRefused),
          new Field("joined", true, HardState::getJoined),
          new Field("recovered_term", true, HardState::getRecoveredTerm),
          new Field("recovered_index", true, HardState::getRecoveredIndex),
          new Field("group", true, HardState::getGroup),
          new Field("server", false, HardState::getServer),
          new Field("cluster", false, HardState::getCluster),
          new Field("recovered_members", false, HardState::getRecoveredMembers),
          new Field("recovered_life", false, HardState::getRecoveredLife));

  private final StableStore store;

  /** The names of the fields that were set in an earlier comparison. */
  private final Set<String> compared = new TreeSet<>();

  CheckedStableStore(StableStore store) {
    this.store = store;
  }

  @Override
  public HardState load() throws IOException {
    return store.load();
  }

  @Override
  public void save(HardState state) throws IOException {
    store.save(state);
    if (FIELDS.stream().anyMatch(field -> isNew(field, state))) {
      compare(state, store.load());
    }
  }

  private boolean isNew(Field field, HardState state) {
    return field.isSetIn(state) && !compared.contains(field.name());
  }

  private void compare(HardState saved, HardState loaded) throws IOException {
    List<String> faults = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    for (Field field : FIELDS) {
      if (field.in(loaded).equals(field.in(saved))) {
        continue;
      }
      if (field.isRequired() || field.isSetIn(loaded)) {
        faults.add(
            field.name() + " (saved '" + field.in(saved) + "', loaded '" + field.in(loaded) + "')");
      } else if (isNew(field, saved)) {
        unknown.add(field.name());
      }
    }
    String name = store.getClass().getName();
    if (!faults.isEmpty()) {
      throw new IOException(
          "the stable store "
              + name
              + " does not keep "
              + String.join(", ", faults)
              + ". "
              + ADVICE);
    }
    if (!unknown.isEmpty()) {
      LOG.warn(
          "the stable store {} does not keep {}, so another server's stores or a repeated recovery"
              + " can go unnoticed. {}",
          name,
          String.join(", ", unknown),
          ADVICE);
    }
    FIELDS.stream().filter(field -> field.isSetIn(saved)).forEach(f -> compared.add(f.name()));
  }

  @Override
  public void close() throws IOException {
    store.close();
  }
}
