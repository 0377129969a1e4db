package io.raftlessons.cluster.s3;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.gaul.s3proxy.blobstore.ForwardingBlobStore;
import org.gaul.s3proxy.blobstore.S3Exceptions;
import org.gaul.s3proxy.blobstore.SdkResponses;
import org.gaul.s3proxy.blobstore.domain.MultipartUpload;
import org.gaul.s3proxy.nio2blob.FilesystemNio2BlobStore;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.CopyObjectResponse;
import software.amazon.awssdk.services.s3.model.DeleteObjectRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectResponse;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Adds the missing ETags to s3proxy's file store. s3proxy keeps the MD5 hash of an object in an
 * extended attribute, which most copies lose and some file systems cannot store. Without an ETag,
 * no client could replace the object with a conditional write. Thread-safe.
 */
final class ComputedETags extends ForwardingBlobStore {
  /** A list hashes no larger file, because a history of large snapshots would take minutes. */
  private static final long MAX_LISTED_BYTES = 16 << 20;

  private final Path objects;
  private final FileHashes hashes;

  ComputedETags(Path objects, FileHashes hashes) {
    super(new FilesystemNio2BlobStore(objects.toString()));
    this.objects = objects;
    this.hashes = hashes;
  }

  /**
   * Returns whether an object satisfies the value of a header such as {@code If-Match}.
   *
   * @param etag null if the object does not exist
   */
  static boolean matches(@Nullable String etag, String condition) {
    return etag != null
        && (condition.equals("*")
            || S3ObjectStore.bare(condition).equals(S3ObjectStore.bare(etag)));
  }

  @Override
  public HeadObjectResponse blobMetadata(HeadObjectRequest head) {
    HeadObjectResponse found = super.blobMetadata(head);
    if (found.eTag() != null) {
      return found;
    }
    String etag =
        hashOf(head.bucket(), head.key())
            .orElseThrow(() -> S3Exceptions.noSuchKey(head.bucket(), head.key(), "no such object"));
    return found.toBuilder().eTag(etag).build();
  }

  /** Opens an object. The caller must keep writers away, or the ETag may be that of older data. */
  @Override
  public ResponseInputStream<GetObjectResponse> getBlob(GetObjectRequest get) {
    String etag = blobMetadata(get.bucket(), get.key()).eTag();
    // s3proxy ignores the conditions for an object without a stored ETag.
    if (get.ifMatch() != null && !matches(etag, get.ifMatch())) {
      throw S3Exceptions.fromStatusCode(412);
    }
    if (get.ifNoneMatch() != null && matches(etag, get.ifNoneMatch())) {
      throw S3Exceptions.fromStatusCode(304, '"' + S3ObjectStore.bare(etag) + '"', Map.of(), null);
    }
    ResponseInputStream<GetObjectResponse> found = super.getBlob(get);
    return SdkResponses.getResponse(found.response().toBuilder().eTag(etag).build(), found);
  }

  @Override
  public ListObjectsV2Response list(ListObjectsV2Request list) {
    ListObjectsV2Response page = super.list(list);
    List<S3Object> contents =
        page.contents().stream().map(object -> withETag(list.bucket(), object)).toList();
    return page.toBuilder().contents(contents).build();
  }

  private S3Object withETag(String bucket, S3Object object) {
    if (object.eTag() != null || object.size() > MAX_LISTED_BYTES) {
      return object;
    }
    return hashOf(bucket, object.key())
        .map(hash -> object.toBuilder().eTag(hash).build())
        .orElse(object);
  }

  @Override
  public CopyObjectResponse copyBlob(CopyObjectRequest copy) {
    String etag = blobMetadata(copy.sourceBucket(), copy.sourceKey()).eTag();
    if ((copy.copySourceIfMatch() != null && !matches(etag, copy.copySourceIfMatch()))
        || (copy.copySourceIfNoneMatch() != null && matches(etag, copy.copySourceIfNoneMatch()))) {
      throw S3Exceptions.fromStatusCode(412);
    }
    CopyObjectResponse response = super.copyBlob(copy);
    hashes.forget(file(copy.destinationBucket(), copy.destinationKey()));
    return response;
  }

  @Override
  public CompleteMultipartUploadResponse completeMultipartUpload(
      MultipartUpload upload, CompleteMultipartUploadRequest complete) {
    CompleteMultipartUploadResponse response = super.completeMultipartUpload(upload, complete);
    hashes.forget(file(upload.containerName(), upload.blobName()));
    return response;
  }

  @Override
  public DeleteObjectResponse removeBlob(DeleteObjectRequest delete) {
    DeleteObjectResponse response = super.removeBlob(delete);
    hashes.forget(file(delete.bucket(), delete.key()));
    return response;
  }

  /** Returns the hash of an object; empty if another request has just deleted the object. */
  private Optional<String> hashOf(String bucket, String key) {
    try {
      return Optional.of(hashes.get(file(bucket, key)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the file of a key that s3proxy has accepted, so the file is inside the bucket. */
  private Path file(String bucket, String key) {
    return objects.resolve(bucket).resolve(key).normalize();
  }
}
