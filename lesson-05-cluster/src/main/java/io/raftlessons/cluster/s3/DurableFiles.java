package io.raftlessons.cluster.s3;

import static java.util.Objects.requireNonNull;

import io.raftlessons.runtime.DesktopFiles;
import io.raftlessons.runtime.PortableFiles;
import io.raftlessons.runtime.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Stream;
import org.gaul.s3proxy.blobstore.ForwardingBlobStore;
import org.gaul.s3proxy.nio2blob.FilesystemNio2BlobStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.DeleteObjectRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectResponse;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadBucketRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Stores the objects of s3proxy as files, {@code {directory}/objects/{bucket}/{key}}. There are
 * three differences from s3proxy's own file store:
 *
 * <ul>
 *   <li>An object gets its name, and appears in lists, only after all of it is durable. s3proxy
 *       names the file without an fsync, so a power failure could leave an empty object.
 *   <li>Checking a condition and naming the object is one atomic step. s3proxy first compares for
 *       {@code If-Match} and then writes.
 *   <li>No file is created in a directory that is being deleted because it was empty.
 * </ul>
 *
 * <p>The differences apply to puts and deletes of single objects. s3proxy itself handles multipart
 * uploads and copies.
 *
 * <p>Thread-safe.
 */
final class DurableFiles extends ForwardingBlobStore {
  private static final Logger LOG = LoggerFactory.getLogger(DurableFiles.class);

  /** The bucket that holds incomplete objects. No request can name it. */
  private static final String ARRIVING = "objects";

  private final Path objects;
  private final Path arriving;
  private final FilesystemNio2BlobStore arrivals;
  private final FileHashes hashes;

  /** Held, always briefly, while an object gets its name, is opened or is deleted. */
  private final Object naming = new Object();

  private DurableFiles(Path objects, Path arrivals, FileHashes hashes) {
    super(new ComputedETags(objects, hashes));
    this.hashes = hashes;
    this.objects = objects;
    this.arriving = arrivals.resolve(ARRIVING);
    this.arrivals = new FilesystemNio2BlobStore(arrivals.toString());
  }

  /**
   * Opens the store. Deletes incomplete objects from earlier runs.
   *
   * @param directory an existing directory that nothing else uses
   * @param buckets buckets that are created if they do not exist
   */
  static DurableFiles open(Path directory, Iterable<String> buckets) throws IOException {
    Path objects = PrivateFiles.createSubdirectory(directory.resolve("objects"));
    for (String bucket : buckets) {
      PrivateFiles.createSubdirectory(objects.resolve(bucket));
    }
    PortableFiles.syncDirectory(objects);
    PortableFiles.syncDirectory(directory);
    Path arrivals = PrivateFiles.createSubdirectory(directory.resolve("arrivals"));
    PrivateFiles.createSubdirectory(arrivals.resolve(ARRIVING));
    try (Stream<Path> left = Files.list(arrivals.resolve(ARRIVING))) {
      for (Path file : left.filter(file -> !DesktopFiles.matches(file)).toList()) {
        Files.delete(file);
      }
    }
    return new DurableFiles(objects, arrivals, new FileHashes());
  }

  @Override
  public ResponseInputStream<GetObjectResponse> getBlob(GetObjectRequest get) {
    blobMetadata(
        get.bucket(), get.key()); // Computes a missing ETag, which is too slow for the lock.
    synchronized (naming) {
      return super.getBlob(get);
    }
  }

  @Override
  public PutObjectResponse putBlob(PutObjectRequest put, InputStream body) {
    headBucket(HeadBucketRequest.builder().bucket(put.bucket()).build());
    Path file = file(put);
    String name = UUID.randomUUID().toString();
    Path arrived = arriving.resolve(name);
    PutObjectResponse response =
        arrivals.putBlob(
            put.toBuilder().bucket(ARRIVING).key(name).ifMatch(null).ifNoneMatch(null).build(),
            body);
    try {
      // Fails before the slow fsync, and computes a missing ETag outside of the lock.
      requireCondition(put);
      PrivateFiles.hide(arrived);
      PortableFiles.syncFile(arrived);
      synchronized (naming) {
        requireCondition(put);
        PrivateFiles.createSubdirectory(requireNonNull(file.getParent()));
        PortableFiles.rename(arrived, file);
        hashes.put(file, response.eTag());
      }
      Path bucket = objects.resolve(put.bucket());
      for (Path parent = file.getParent();
          parent != null && parent.startsWith(bucket);
          parent = parent.getParent()) {
        PortableFiles.syncDirectory(parent);
      }
      return response;
    } catch (IOException e) {
      throw S3Exception.builder().statusCode(500).message("not durable: " + e).cause(e).build();
    } finally {
      discard(arrived);
    }
  }

  /** Returns the object's file. Refuses keys that would lead out of the bucket's directory. */
  private Path file(PutObjectRequest put) {
    Path bucket = objects.resolve(put.bucket());
    Path file = bucket.resolve(put.key()).normalize();
    if (put.key().endsWith("/") || file.equals(bucket) || !file.startsWith(bucket)) {
      throw S3Exception.builder()
          .statusCode(400)
          .message("not a valid name for a file: " + put.key())
          .build();
    }
    return file;
  }

  private void requireCondition(PutObjectRequest put) {
    if (put.ifMatch() == null && put.ifNoneMatch() == null) {
      return;
    }
    String there = etagOf(put);
    boolean matches = put.ifMatch() == null || ComputedETags.matches(there, put.ifMatch());
    boolean differs = put.ifNoneMatch() == null || !ComputedETags.matches(there, put.ifNoneMatch());
    if (!matches || !differs) {
      throw S3Exception.builder()
          .statusCode(412)
          .message(there == null ? "the object does not exist" : "another object exists")
          .build();
    }
  }

  private @Nullable String etagOf(PutObjectRequest put) {
    var found =
        blobMetadataIfPresent(
            HeadObjectRequest.builder().bucket(put.bucket()).key(put.key()).build());
    return found == null ? null : found.eTag();
  }

  /** Deletes an object, and the directories that are empty afterwards. */
  @Override
  public DeleteObjectResponse removeBlob(DeleteObjectRequest delete) {
    synchronized (naming) {
      return super.removeBlob(delete);
    }
  }

  /** Deletes an incomplete object. If the deletion fails, the next start deletes the object. */
  private static void discard(Path arrived) {
    try {
      Files.deleteIfExists(arrived);
    } catch (IOException e) {
      LOG.warn("could not delete {}: {}", arrived, e.toString());
    }
  }
}
