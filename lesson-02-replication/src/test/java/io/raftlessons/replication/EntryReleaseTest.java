package io.raftlessons.replication;

import static io.raftlessons.replication.ReplicationFixture.group;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Tests that an entry leaves the memory when nothing needs it, even if there is room for it. */
class EntryReleaseTest {
  private static ReplicationFixture serverWith3000Entries() {
    long[] terms = new long[3_000];
    Arrays.fill(terms, 1);
    return group(3).log(terms).start();
  }

  @Test
  void followerKeepsUnappliedEntriesAndTheNewestThousand() {
    ReplicationFixture f = serverWith3000Entries();
    f.append(1, 3_000, 1, 3_000);
    f.applied(500);
    assertThat(f.log.cached(500)).isFalse();
    assertThat(f.log.cached(501)).isTrue();
    f.applied(3_000);
    assertThat(f.log.cached(2_000)).isFalse();
    assertThat(f.log.cached(2_001)).isTrue();
  }

  @Test
  void leaderKeepsAppliedEntriesUntilItsSlowestFollowerHasThem() {
    ReplicationFixture f = serverWith3000Entries().lead();
    f.persist();
    f.hasAll("s2");
    f.applied(3_001);
    assertThat(f.log.cached(1)).isTrue();
    f.success("s3", 700, 0);
    assertThat(f.log.cached(700)).isFalse();
    assertThat(f.log.cached(701)).isTrue();
  }
}
