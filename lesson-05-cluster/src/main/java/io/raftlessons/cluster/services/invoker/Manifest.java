package io.raftlessons.cluster.services.invoker;

import com.google.common.base.Ascii;
import io.raftlessons.cluster.services.ServiceCallException;
import io.raftlessons.cluster.services.protocol.ProtocolVersion;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.RetryPolicy;
import io.raftlessons.cluster.services.wire.Service;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads the manifest in which a service lists its handlers. Unknown fields are ignored. */
final class Manifest {
  private static final int MAX_NAME = 128;
  private static final String NAME = "[A-Za-z_][A-Za-z0-9_.\\-]*";
  private static final JsonMapper JSON = new JsonMapper();

  private Manifest() {}

  /**
   * Returns the deployment that the manifest describes, without id and URI.
   *
   * @param newest the newest version of the protocol that all members speak
   * @throws ServiceCallException if the manifest is damaged, or if the service speaks no version of
   *     the protocol that the cluster speaks
   */
  static Deployment.Builder read(byte[] text, ProtocolVersion newest) {
    JsonNode manifest;
    try {
      manifest = JSON.readTree(text);
    } catch (JacksonException e) {
      throw broken("is not JSON");
    }
    if (!manifest.isObject()) {
      throw broken("is not a JSON object");
    }
    int lowest = manifest.path("minProtocolVersion").asInt(0);
    int highest = manifest.path("maxProtocolVersion").asInt(0);
    Deployment.Builder deployment =
        Deployment.newBuilder()
            .setMinProtocolVersion(lowest)
            .setMaxProtocolVersion(highest)
            .setProtocolVersion(choose(lowest, highest, newest).stored())
            .setRequestResponse(
                manifest.path("protocolMode").asString("").equals("REQUEST_RESPONSE"));
    Set<String> names = new HashSet<>();
    for (JsonNode service : manifest.path("services")) {
      Service read = service(service);
      if (!names.add(read.getName())) {
        throw broken("contains the service " + read.getName() + " twice");
      }
      deployment.addServices(read);
    }
    if (names.isEmpty()) {
      throw broken("contains no service");
    }
    return deployment;
  }

  /** Returns the newest version of the protocol that the service and all members speak. */
  private static ProtocolVersion choose(int lowest, int highest, ProtocolVersion newest) {
    for (ProtocolVersion version : List.of(newest, ProtocolVersion.V6)) {
      if (lowest <= version.number() && version.number() <= highest) {
        return version;
      }
    }
    throw new ServiceCallException(
        400,
        String.format(
            Locale.ROOT,
            "the service speaks versions %d to %d of the service protocol. This cluster speaks 6, and also 7 once all its members run version 0.21 or later. Use a version of the SDK that supports one of them",
            lowest,
            highest));
  }

  private static Service service(JsonNode json) {
    Service.Builder service = Service.newBuilder().setName(name(json));
    service.setType(
        switch (json.path("ty").asString("")) {
          case "SERVICE" -> Service.Type.SERVICE;
          case "VIRTUAL_OBJECT" -> Service.Type.VIRTUAL_OBJECT;
          case "WORKFLOW" -> Service.Type.WORKFLOW;
          default -> throw broken("has an unknown type for the service " + service.getName());
        });
    Set<String> names = new HashSet<>();
    for (JsonNode handler : json.path("handlers")) {
      Handler read = handler(json, handler);
      if (!names.add(read.getName())) {
        throw broken("contains the handler " + read.getName() + " twice");
      }
      service.addHandlers(read);
    }
    return service.build();
  }

  /** The settings of a handler replace those of its service. */
  private static Handler handler(JsonNode service, JsonNode json) {
    String retention =
        json.path("ty").asString("").equals("WORKFLOW")
            ? "workflowCompletionRetention"
            : "idempotencyRetention";
    JsonNode attempts = setting(service, json, "retryPolicyMaxAttempts");
    return Handler.newBuilder()
        .setName(name(json))
        .setType(
            switch (json.path("ty").asString("EXCLUSIVE")) {
              case "SHARED" -> Handler.Type.SHARED;
              case "WORKFLOW" -> Handler.Type.WORKFLOW;
              default -> Handler.Type.EXCLUSIVE;
            })
        .setInputContentType(json.path("input").path("contentType").asString(""))
        .setOutputContentType(json.path("output").path("contentType").asString(""))
        .setEmptyOutputHasType(json.path("output").path("setContentTypeIfEmpty").asBoolean(false))
        .setInactivityTimeout(time(service, json, "inactivityTimeout"))
        .setAbortTimeout(time(service, json, "abortTimeout"))
        .setIngressPrivate(setting(service, json, "ingressPrivate").asBoolean(false))
        .setOwnIngressPrivate(json.path("ingressPrivate").asBoolean(false))
        .setRetention(time(service, json, retention))
        .setOwnRetention(json.hasNonNull(retention))
        .setRetryPolicy(
            RetryPolicy.newBuilder()
                .setInitialInterval(time(service, json, "retryPolicyInitialInterval"))
                .setFactor(setting(service, json, "retryPolicyExponentiationFactor").asDouble(0))
                .setMaxInterval(time(service, json, "retryPolicyMaxInterval"))
                .setMaxAttempts(
                    attempts.isNumber() ? Math.max(1, attempts.asInt(Integer.MAX_VALUE)) : 0)
                .setKill(
                    setting(service, json, "retryPolicyOnMaxAttempts")
                        .asString("")
                        .equalsIgnoreCase("KILL")))
        .build();
  }

  /**
   * Returns a setting in milliseconds; 0 if the manifest does not contain it. A time of 0 in the
   * manifest becomes 1, because 0 means the default.
   */
  private static long time(JsonNode service, JsonNode handler, String name) {
    JsonNode setting = setting(service, handler, name);
    if (setting.isMissingNode() || setting.isNull()) {
      return 0;
    }
    long millis = setting.asLong(0);
    if (millis < 0) {
      throw broken("contains a negative time: " + name + " is " + millis + " ms");
    }
    return Math.max(1, millis);
  }

  private static JsonNode setting(JsonNode service, JsonNode handler, String name) {
    return handler.hasNonNull(name) ? handler.path(name) : service.path(name);
  }

  private static String name(JsonNode json) {
    String name = json.path("name").asString("");
    if (name.length() > MAX_NAME || !name.matches(NAME)) {
      throw broken(
          String.format(
              Locale.ROOT,
              "contains the invalid name '%s'. Use 1 to %d ASCII letters, digits, '_', '.' and '-', and begin with a letter or '_'",
              Ascii.truncate(name, 2 * MAX_NAME, "..."),
              MAX_NAME));
    }
    return name;
  }

  private static ServiceCallException broken(String how) {
    return new ServiceCallException(502, "the manifest of the service " + how);
  }
}
