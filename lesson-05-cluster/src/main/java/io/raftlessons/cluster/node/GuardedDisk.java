package io.raftlessons.cluster.node;

import io.raftlessons.runtime.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A disk that fails when its directory is gone. A sync fails, so that the node acknowledges nothing
 * that it has written to a deleted file. Access by name fails too, because the path may belong to a
 * new cluster.
 *
 * @param loss checks the directory; see {@link DirectoryWatch#findLoss}
 */
record GuardedDisk(Disk disk, Supplier<Optional<String>> loss) implements Disk {
  private void requireDirectory() throws IOException {
    Optional<String> found = loss.get();
    if (found.isPresent()) {
      throw new IOException(found.get());
    }
  }

  private Disk checked() throws IOException {
    requireDirectory();
    return disk;
  }

  @Override
  public File open(String name) throws IOException {
    return new GuardedFile(checked().open(name));
  }

  @Override
  public File openUncached(String name) throws IOException {
    return new GuardedFile(checked().openUncached(name));
  }

  @Override
  public boolean exists(String name) throws IOException {
    return checked().exists(name);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    checked().rename(from, to);
  }

  @Override
  public void delete(String name) throws IOException {
    checked().delete(name);
  }

  @Override
  public void deleteDirectory(String name) throws IOException {
    checked().deleteDirectory(name);
  }

  @Override
  public void createDirectories(String name) throws IOException {
    checked().createDirectories(name);
  }

  @Override
  public void syncDirectory(String name) throws IOException {
    checked().syncDirectory(name);
  }

  @Override
  public List<String> list(String directory) throws IOException {
    return checked().list(directory);
  }

  @Override
  public List<String> listDirectories(String directory) throws IOException {
    return checked().listDirectories(directory);
  }

  @Override
  public Closeable lock(String name) throws IOException {
    return checked().lock(name);
  }

  private final class GuardedFile implements File {
    private final File file;

    GuardedFile(File file) {
      this.file = file;
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public int read(long position, ByteBuffer target) throws IOException {
      return file.read(position, target);
    }

    @Override
    public void writeAt(long position, ByteBuffer source) throws IOException {
      file.writeAt(position, source);
    }

    @Override
    public void truncate(long size) throws IOException {
      file.truncate(size);
    }

    @Override
    public void sync() throws IOException {
      file.sync();
      requireDirectory(); // The directory may also vanish during a slow sync.
    }

    @Override
    public void endAppends() throws IOException {
      file.endAppends();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
