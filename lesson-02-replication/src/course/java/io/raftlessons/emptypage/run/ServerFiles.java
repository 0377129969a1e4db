package io.raftlessons.emptypage.run;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.snapshotfile.PlainSnapshotFile;
import io.raftlessons.emptypage.snapshotfile.SnapshotFile;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.PlainStorage;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.emptypage.storage.Storage;
import io.raftlessons.runtime.FileTrees;
import io.raftlessons.runtime.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the data of one server readable when the student replaces a class that writes it. The data
 * lies in a folder such as {@code 2-MyStorage-PlainSnapshotFile}, and the highest number counts. A
 * converted copy gets its number only after it was read back, so a crash or a wrong class loses
 * nothing.
 */
record ServerFiles(Path directory) {
  private static final String FOLDER = "\\d{1,9}-\\w+-\\w+";
  private static final String UNFINISHED = "converting";
  private static final String CONVERTED = ".converted";

  /** The files of versions up to 0.9. No server reads the file of the clients. */
  private static final String RELEASED = "(journal|clients)-1\\.txt(\\.new|\\.converted)?";

  /** Returns true if the server has data in any format. */
  boolean exist() {
    return newestFolder().isPresent() || Files.exists(directory.resolve(JournalReader.FILE));
  }

  /** Creates the files of a new server, with our classes. */
  void create(Snapshot snapshot) throws IOException {
    Saved saved = new Saved(snapshot.term(), RaftServer.NOBODY, List.of());
    write(saved, snapshot, PlainStorage.class, PlainSnapshotFile.class);
  }

  /** Opens the data with these classes. Creates missing data, and converts any other format. */
  DataDirectory open(Class<?> storage, Class<?> file) throws IOException {
    Optional<String> old = newestFolder();
    if (!exist()) {
      write(new Saved(0, RaftServer.NOBODY, List.of()), SavedState.NO_SNAPSHOT, storage, file);
    } else if (old.isEmpty()) {
      RealDisk disk = new RealDisk(directory);
      JournalReader journal = new JournalReader(disk);
      write(journal.saved(), journal.snapshot(), storage, file);
      disk.rename(JournalReader.FILE, JournalReader.FILE + CONVERTED);
    } else if (!old.get().endsWith(suffix(storage, file))) {
      String[] words = old.get().split("-", -1);
      Class<?> oldStorage = writer(Storage.class, words[1]);
      Class<?> oldFile = writer(SnapshotFile.class, words[2]);
      try (DataDirectory files =
          DataDirectory.open(directory.resolve(old.get()), oldStorage, oldFile, false)) {
        write(files.state().saved(), files.state().snapshot(), storage, file);
      }
      FileTrees.delete(directory.resolve(old.get()));
    }
    new RealDisk(directory).syncDirectory(""); // a killed process may not have synced its rename
    return DataDirectory.open(
        directory.resolve(newestFolder().orElseThrow()), storage, file, false);
  }

  /** Loads a class. The runner keeps the class files of a student's class whose source is gone. */
  private Class<?> writer(Class<?> kind, String name) throws IOException {
    try {
      return Class.forName(kind.getPackageName() + "." + name);
    } catch (ClassNotFoundException e) {
      throw new IOException("only " + name + " can read " + directory + ". Put that class back", e);
    }
  }

  private void write(Saved saved, Snapshot snapshot, Class<?> storage, Class<?> file)
      throws IOException {
    RealDisk disk = new RealDisk(directory);
    Path copy = directory.resolve(UNFINISHED);
    FileTrees.delete(copy);
    try (DataDirectory files = DataDirectory.open(copy, storage, file, true)) {
      files.state().save(saved, snapshot);
    }
    try (DataDirectory files = DataDirectory.open(copy, storage, file, false)) {
      if (!files.state().saved().equals(saved) || !files.state().snapshot().equals(snapshot)) {
        throw new IOException("it reads other data than it has written");
      }
    } catch (IOException e) {
      throw new IOException(
          "%s or %s is wrong, so the old data stays unchanged: %s"
              .formatted(storage.getSimpleName(), file.getSimpleName(), e.getMessage()),
          e);
    }
    int next = newestFolder().map(ServerFiles::number).orElse(0) + 1;
    disk.rename(UNFINISHED, next + suffix(storage, file));
    disk.syncDirectory("");
  }

  /** Deletes the files of the server, and its directory if no other file is left. */
  void delete() throws IOException {
    for (String name : names()) {
      if (name.matches(String.join("|", FOLDER, UNFINISHED, RELEASED))) {
        FileTrees.delete(directory.resolve(name));
      }
    }
    if (names().isEmpty()) {
      Files.deleteIfExists(directory);
    }
  }

  private Optional<String> newestFolder() {
    return names().stream()
        .filter(name -> name.matches(FOLDER))
        .max(Comparator.comparingInt(ServerFiles::number));
  }

  private List<String> names() {
    String[] names = directory.toFile().list();
    if (names == null && Files.exists(directory)) {
      throw new UsageException(
          "cannot list " + directory + ". Check that it is a directory that you may read");
    }
    return names == null ? List.of() : List.of(names);
  }

  private static int number(String folder) {
    return Integer.parseInt(folder.substring(0, folder.indexOf('-')));
  }

  private static String suffix(Class<?> storage, Class<?> file) {
    return "-" + storage.getSimpleName() + "-" + file.getSimpleName();
  }
}
