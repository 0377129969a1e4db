package io.raftlessons.cluster.services.machine;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** A number of bytes with the part of each service, so that no report has to read all objects. */
final class ServiceSizes {
  /** The sum of {@link #byService}. All replicas must compute the same. */
  private long total;

  /** The bytes of each service. No value is 0. */
  private final Map<String, Long> byService = new TreeMap<>();

  void add(String service, long bytes) {
    total += bytes;
    if (byService.merge(service, bytes, Long::sum) == 0) {
      byService.remove(service);
    }
  }

  long total() {
    return total;
  }

  Map<String, Long> byService() {
    return Collections.unmodifiableMap(byService);
  }
}
