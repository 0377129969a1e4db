package io.raftlessons.cluster.archive;

import io.raftlessons.runtime.PrivateFiles;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Keeps a {@link Backlog} across restarts, because a node does not replay the records in its
 * snapshot. The file needs no fsync: without the file, every record that may be a write counts as
 * one, which costs at most one upload. Thread-safe.
 */
record BacklogFile(Path file, Backlog backlog, String destination) {
  private static final Logger log = LoggerFactory.getLogger(BacklogFile.class);
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  void load() {
    try {
      if (Files.exists(file)) {
        backlog.load(JSON.readValue(file, Backlog.Saved.class), destination);
      }
    } catch (JacksonException e) {
      log.warn("cannot read {}, so the age of writes is estimated: {}", file, Reasons.of(e));
    }
  }

  synchronized void save() {
    Path temporary = Path.of(file + ".tmp");
    try {
      PrivateFiles.open(temporary).close();
      Files.write(temporary, JSON.writeValueAsBytes(backlog.save(destination)));
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      log.warn("cannot write {}: {}", file, e.toString());
    }
  }
}
