package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlessons.wire.HardState;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests servers that {@link Raft#create} starts on each other's stores. */
class StoreIdentityTest {
  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "true, true"})
  void swappedStoresAreRefusedUnchangedAndStillWorkForTheirServers(
      boolean areOfVersion019, boolean haveSnapshots) throws IOException {
    ManualCluster group = ManualCluster.running(3);
    group.write(1, 3);
    group.run(200);
    if (haveSnapshots) {
      group.await(group.raft("s3").snapshot());
    }
    ManualCluster.Stores ofS3 = group.stores("s3");
    group.kill("s3");
    if (areOfVersion019) {
      ofS3.stable.save(ofS3.stable.load().toBuilder().clearServer().clearCluster().build());
    }
    HardState before = ofS3.stable.load();
    ManualCluster mistake = ManualCluster.empty();
    mistake.stores.put("s2", ofS3);

    assertThatIOException()
        .isThrownBy(() -> mistake.start("s2"))
        .withMessageContaining("another server (s3, this is s2)");

    assertThat(ofS3.stable.load()).isEqualTo(before);
    group.start("s3");
    group.run(1_000);
    assertThat(group.text("s3")).endsWith("command 3\n");
    assertThat(ofS3.stable.load().getServer()).isEqualTo("s3");
  }
}
