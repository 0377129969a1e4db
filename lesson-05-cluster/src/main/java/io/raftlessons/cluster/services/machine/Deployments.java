package io.raftlessons.cluster.services.machine;

import static java.util.Objects.requireNonNull;

import io.raftlessons.cluster.services.ServiceDirectory;
import io.raftlessons.cluster.services.ServiceDirectory.Entry;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.wire.ChangeService;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.Service;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Stores the registered deployments, and finds the one that runs new invocations of a service. */
final class Deployments {
  private ServiceDirectory directory;

  Deployments(ServiceDirectory directory) {
    this.directory = directory;
  }

  ServiceDirectory directory() {
    return directory;
  }

  /** Returns the id of the deployment that runs new invocations; {@code otherwise} if none does. */
  String latest(String service, String otherwise) {
    Entry entry = directory.services().get(service);
    return entry == null ? otherwise : entry.deployment();
  }

  /**
   * Returns the id of the deployment for a call without steps. This is the latest deployment of its
   * service, unless a breaking change has taken away the call's handler or changed the use of keys.
   */
  String latestFor(InvocationState call) {
    boolean fits =
        directory.handler(call.getService(), call.getHandler()).isPresent()
            && directory.isKeyed(call.getService()) != call.getKey().isEmpty();
    return fits ? latest(call.getService(), call.getDeployment()) : call.getDeployment();
  }

  /** Returns the equal deployment if it already runs the new invocations of all its services. */
  Optional<Deployment> findCurrent(Deployment deployment) {
    Deployment known = directory.deployments().get(deployment.getId());
    if (known == null || !withoutNumbers(known).equals(withoutNumbers(deployment))) {
      return Optional.empty();
    }
    return known.getServicesList().stream()
            .allMatch(service -> latest(service.getName(), "").equals(known.getId()))
        ? Optional.of(known)
        : Optional.empty();
  }

  private static Deployment withoutNumbers(Deployment deployment) {
    Deployment.Builder stripped = deployment.toBuilder().clearRegistered();
    stripped.getServicesBuilderList().forEach(Service.Builder::clearRevision);
    return stripped.build();
  }

  /**
   * Returns why clients of the present services could fail with a new deployment; empty if there is
   * no such reason.
   */
  String conflict(Deployment deployment) {
    for (Service service : deployment.getServicesList()) {
      Entry known = directory.services().get(service.getName());
      if (known == null) {
        continue;
      }
      if (known.service().getType() != service.getType()) {
        return "%s is a %s, and the new deployment has a %s of this name"
            .formatted(service.getName(), known.service().getType(), service.getType());
      }
      Set<String> missing = names(known.service());
      missing.removeAll(names(service));
      if (!missing.isEmpty()) {
        return "the new deployment of %s lacks the handlers %s"
            .formatted(service.getName(), String.join(", ", missing));
      }
    }
    return "";
  }

  private static Set<String> names(Service service) {
    return service.getHandlersList().stream()
        .map(Handler::getName)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns a deployment with its revisions, as it is stored at this log time. */
  Deployment numbered(Deployment deployment, long time) {
    Deployment.Builder numbered = deployment.toBuilder().setRegistered(time);
    for (Service.Builder service : numbered.getServicesBuilderList()) {
      Entry known = directory.services().get(service.getName());
      service.setRevision(known == null ? 1 : known.service().getRevision() + 1);
    }
    return numbered.build();
  }

  /** Adds a deployment with its revisions, or replaces the one of the same id. */
  void put(Deployment numbered) {
    SortedMap<String, Deployment> all = new TreeMap<>(directory.deployments());
    all.put(numbered.getId(), numbered);
    directory = directoryOf(all.values());
  }

  /** Changes the settings of a service, and returns its deployment; empty if it has none. */
  Optional<Deployment> change(ChangeService change) {
    Entry entry = directory.services().get(change.getService());
    if (entry == null) {
      return Optional.empty();
    }
    Deployment.Builder changed =
        requireNonNull(directory.deployments().get(entry.deployment())).toBuilder();
    for (Service.Builder service : changed.getServicesBuilderList()) {
      if (service.getName().equals(change.getService())) {
        if (change.getKeepsOptions()) {
          recoverPrivateHandlers(service);
        }
        service.getHandlersBuilderList().forEach(handler -> change(handler, change));
      }
    }
    put(changed.build());
    return Optional.of(changed.build());
  }

  private static void change(Handler.Builder handler, ChangeService change) {
    boolean keepsOptions = change.getKeepsOptions();
    if (change.hasIngressPrivate()) {
      boolean staysPrivate = keepsOptions && handler.getOwnIngressPrivate();
      handler.setIngressPrivate(change.getIngressPrivate() || staysPrivate);
    }
    if (change.hasIdempotencyRetention()
        && handler.getType() != Handler.Type.WORKFLOW
        && !(keepsOptions && handler.getOwnRetention())) {
      handler.setRetention(Math.max(1, change.getIdempotencyRetention()));
    }
  }

  /**
   * Finds the handlers that are private by their own option, if a version before 0.9 has registered
   * their service. Those versions change all handlers of a service alike, so a private handler
   * beside a public one still has the setting of its code.
   */
  private static void recoverPrivateHandlers(Service.Builder service) {
    boolean isOpen = !service.getHandlersList().stream().allMatch(Handler::getIngressPrivate);
    for (Handler.Builder handler : service.getHandlersBuilderList()) {
      if (!handler.hasOwnIngressPrivate()) {
        handler.setOwnIngressPrivate(isOpen && handler.getIngressPrivate());
      }
    }
  }

  void remove(String id) {
    directory = without(id).directory;
  }

  /** Returns the deployments as they would be after a removal, and changes nothing. */
  Deployments without(String id) {
    SortedMap<String, Deployment> rest = new TreeMap<>(directory.deployments());
    rest.remove(id);
    return new Deployments(directoryOf(rest.values()));
  }

  /** Returns a directory in which the highest revision of each service runs new invocations. */
  static ServiceDirectory directoryOf(Collection<Deployment> deployments) {
    SortedMap<String, Deployment> byId = new TreeMap<>();
    SortedMap<String, Entry> latest = new TreeMap<>();
    for (Deployment deployment : deployments) {
      byId.put(deployment.getId(), deployment);
      for (Service service : deployment.getServicesList()) {
        Entry known = latest.get(service.getName());
        if (known == null || known.service().getRevision() < service.getRevision()) {
          latest.put(service.getName(), new Entry(service, deployment.getId()));
        }
      }
    }
    return new ServiceDirectory(byId, latest);
  }

  /**
   * Returns a handler as its deployment describes it. If the deployment was replaced and does not
   * have the handler any more, returns one with default settings.
   */
  Handler handler(String deployment, String service, String handler) {
    return find(deployment, service, handler)
        .orElseGet(() -> Handler.newBuilder().setName(handler).build());
  }

  Optional<Handler> find(String deployment, String service, String handler) {
    return Optional.ofNullable(directory.deployments().get(deployment)).stream()
        .flatMap(found -> found.getServicesList().stream())
        .filter(found -> found.getName().equals(service))
        .flatMap(found -> found.getHandlersList().stream())
        .filter(found -> found.getName().equals(handler))
        .findFirst();
  }
}
