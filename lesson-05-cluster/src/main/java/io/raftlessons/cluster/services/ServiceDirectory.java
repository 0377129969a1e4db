package io.raftlessons.cluster.services;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.Service;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The registered services, by name. Immutable.
 *
 * @param deployments by id
 * @param services for each name, the service of the latest deployment that contains it
 */
public record ServiceDirectory(
    SortedMap<String, Deployment> deployments, SortedMap<String, Entry> services) {
  public static final ServiceDirectory EMPTY =
      new ServiceDirectory(new TreeMap<>(), new TreeMap<>());

  /** A service and the deployment that runs new invocations of it. */
  public record Entry(Service service, String deployment) {}

  public ServiceDirectory {
    deployments = Collections.unmodifiableSortedMap(new TreeMap<>(deployments));
    services = Collections.unmodifiableSortedMap(new TreeMap<>(services));
  }

  public Optional<Handler> handler(String service, String handler) {
    Entry entry = services.get(service);
    if (entry != null) {
      for (Handler found : entry.service().getHandlersList()) {
        if (found.getName().equals(handler)) {
          return Optional.of(found);
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the names of the services that are workflows. */
  public Set<String> workflows() {
    return ImmutableSet.copyOf(
        Maps.filterValues(services, entry -> entry.service().getType() == Service.Type.WORKFLOW)
            .keySet());
  }

  public boolean isKeyed(String service) {
    Entry entry = services.get(service);
    return entry != null && entry.service().getType() != Service.Type.SERVICE;
  }
}
