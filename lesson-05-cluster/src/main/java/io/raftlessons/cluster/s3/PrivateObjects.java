package io.raftlessons.cluster.s3;

import org.gaul.s3proxy.blobstore.BlobStore;
import org.gaul.s3proxy.blobstore.ForwardingBlobStore;
import software.amazon.awssdk.services.s3.model.BucketCannedACL;
import software.amazon.awssdk.services.s3.model.ObjectCannedACL;

/**
 * Makes s3proxy demand a signature for every bucket and object. By itself, s3proxy treats a file as
 * public if every user may read it, which is true of most copies that have lost their modes.
 */
final class PrivateObjects extends ForwardingBlobStore {
  PrivateObjects(BlobStore store) {
    super(store);
  }

  @Override
  public BucketCannedACL getContainerAccess(String bucket) {
    return BucketCannedACL.PRIVATE;
  }

  @Override
  public ObjectCannedACL getBlobAccess(String bucket, String key) {
    return ObjectCannedACL.PRIVATE;
  }
}
