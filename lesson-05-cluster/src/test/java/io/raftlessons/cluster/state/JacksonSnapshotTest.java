package io.raftlessons.cluster.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.replication.MachineGuard;
import io.raftlessons.replication.StateMachine.Snapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.databind.json.JsonMapper;

/** Tests lesson 2's check of snapshots with Jackson, on which only this lesson depends. */
class JacksonSnapshotTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 3, 20_000})
  void snapshotsThatJacksonWritesPass(int count) throws IOException {
    JsonMapper closing = new JsonMapper();
    JsonMapper flushing =
        JsonMapper.builder().disable(StreamWriteFeature.AUTO_CLOSE_TARGET).build();
    List<String> names = IntStream.range(0, count).mapToObj(i -> "customer-" + i).toList();
    for (JsonMapper json : List.of(closing, flushing)) {
      List<Snapshot> views =
          List.of(
              out -> json.writeValue(out, names),
              out -> json.writeValue(new OutputStreamWriter(out, UTF_8), names),
              Snapshot.ofText(out -> json.writeValue(out, names)));
      for (Snapshot view : views) {
        ByteArrayOutputStream sink = new ByteArrayOutputStream();
        MachineGuard.write(view, sink, () -> false);
        assertThat(json.readValue(sink.toByteArray(), String[].class))
            .isEqualTo(names.toArray(String[]::new));
      }
    }
  }
}
