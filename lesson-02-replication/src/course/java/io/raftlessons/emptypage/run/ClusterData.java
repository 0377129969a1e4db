package io.raftlessons.emptypage.run;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.runtime.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The directories of the servers, and a file that tells a later run which servers to start.
 * Thread-safe.
 *
 * <p>From lesson 3 on, a server that has lost its data never starts again. It has forgotten its
 * vote and its log, so it could help to elect a second leader, or one without a committed entry.
 */
public final class ClusterData {
  private static final String FILE = "cluster-1.txt";

  private final Program program;
  private final Path directory;

  /** The newest configuration that a server has applied, and an index at which it was valid. */
  private List<String> voters = Servers.FIRST;

  private int votersIndex;

  /** The servers that a run starts: the voters, and servers whose addition has begun. */
  private final Set<String> wanted = new TreeSet<>(Servers.FIRST);

  /** The servers that have ever had data in this cluster. */
  private final Set<String> used = new TreeSet<>(Servers.FIRST);

  public ClusterData(Program program, Path directory) {
    this.program = program;
    this.directory = directory;
  }

  Path directory() {
    return directory;
  }

  /** Reads what an earlier run has noted. */
  synchronized void load() throws IOException {
    if (!Files.exists(directory.resolve(FILE))) {
      wanted.addAll(withData(program.serverNames()));
      used.addAll(wanted);
      return;
    }
    String text = TextFiles.read(new RealDisk(directory), FILE);
    if (!text.matches("index=\\d{1,9}\n(\\w+=s[0-6](,s[0-6])*\n){3}")) {
      throw new UsageException(directory.resolve(FILE) + " is damaged. Start with --fresh");
    }
    List<String> values = text.lines().map(line -> line.split("=", 2)[1]).toList();
    votersIndex = Integer.parseInt(values.get(0));
    voters = List.of(values.get(1).split(",", -1));
    wanted.clear();
    wanted.addAll(List.of(values.get(2).split(",", -1)));
    used.addAll(List.of(values.get(3).split(",", -1)));
  }

  private void save() throws IOException {
    String text =
        "index=%s\nvoters=%s\nwanted=%s\nused=%s\n"
            .formatted(
                votersIndex,
                String.join(",", voters),
                String.join(",", wanted),
                String.join(",", used));
    TextFiles.replace(new RealDisk(directory), FILE, text);
  }

  public synchronized List<String> voters() {
    return voters;
  }

  public synchronized List<String> wanted() {
    return List.copyOf(wanted);
  }

  synchronized List<String> used() {
    return List.copyOf(used);
  }

  /** Notes a committed configuration. Returns true if it is newer and has other voters. */
  synchronized boolean noteVoters(int index, List<String> next) throws IOException {
    if (index <= votersIndex) {
      return false;
    }
    boolean changed = !next.equals(voters);
    wanted.removeAll(voters);
    wanted.addAll(next);
    voters = next;
    votersIndex = index;
    save();
    return changed;
  }

  /** Notes that a server is about to be added. Creates its data if the server is new. */
  synchronized void join(String name) throws IOException {
    if (used.add(name) && !files(name).exist()) {
      files(name).create(SavedState.NO_SNAPSHOT);
    }
    wanted.add(name);
    save();
  }

  /** Returns true if the server must not start, because its data is gone. */
  synchronized boolean isLost(String name) {
    return program.hasMembers() && used.contains(name) && !files(name).exist();
  }

  /** Returns true if no server has data. */
  public boolean isEmpty() {
    return withData(program.serverNames()).isEmpty();
  }

  /** Begins a new cluster, whose voters all have this snapshot. No server may have data. */
  public synchronized void create(Snapshot snapshot) throws IOException {
    delete();
    voters = Servers.names(snapshot.voters());
    votersIndex = snapshot.index();
    wanted.clear();
    wanted.addAll(voters);
    used.clear();
    used.addAll(Servers.FIRST); // an empty server with such a name would count itself as a voter
    used.addAll(voters);
    save();
    for (String name : voters) {
      files(name).create(snapshot);
    }
  }

  /** Deletes the files of all servers, and the directories that this leaves empty. */
  public synchronized void delete() throws IOException {
    for (String name : program.serverNames()) {
      files(name).delete();
    }
    Files.deleteIfExists(directory.resolve(FILE));
  }

  private List<String> withData(Collection<String> names) {
    List<String> found = new ArrayList<>(names);
    found.removeIf(name -> !files(name).exist());
    return found;
  }

  ServerFiles files(String name) {
    return new ServerFiles(directory.resolve(name));
  }
}
