package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.config.Setting;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.control.ControlException;
import io.raftlessons.runtime.Reasons;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Lets a command reach the S3 store with the same settings as the nodes. */
final class StoreSettings {
  /** The request that a launcher answers with {@link #toJson}. */
  static final String REQUEST = "store-settings";

  private static final List<Setting<?>> SETTINGS =
      List.of(
          Settings.SNAPSHOT_DESTINATION,
          Settings.REQUIRE_CONDITIONAL_WRITES,
          Settings.S3_ENDPOINT_URL,
          Settings.S3_REGION,
          Settings.S3_ACCESS_KEY_ID,
          Settings.S3_SECRET_ACCESS_KEY,
          Settings.S3_PORT,
          Settings.S3_ROOT_USER,
          Settings.S3_ROOT_PASSWORD,
          Settings.JVM_OPTIONS);

  private StoreSettings() {}

  /**
   * Sets the system properties in {@code jvm-options}, such as a trust store or a proxy, in this
   * process. The JDK reads some properties only once, so the caller must not have connected yet.
   */
  static void applyJvmOptions(ClusterConfig config) {
    for (String option : config.get(Settings.JVM_OPTIONS)) {
      // A command must not write to the log files of a node.
      if (option.matches("-D[^=].*") && !option.startsWith("-Dlogback.")) {
        String[] property = option.substring("-D".length()).split("=", 2);
        System.setProperty(property[0], property.length == 2 ? property[1] : "");
      }
    }
  }

  /** Returns the settings for the store, with the keys. Only the cluster's owner may see them. */
  static ObjectNode toJson(ClusterConfig config) {
    ObjectNode json = JsonMapper.shared().createObjectNode();
    Map<String, String> values = config.environment();
    SETTINGS.forEach(setting -> json.put(setting.name(), values.get(setting.variable())));
    return json;
  }

  /** Adds the settings of a running launcher, which may have received them as flags. */
  static ClusterConfig withThoseOfLauncher(ClusterConfig config, Consumer<String> warn) {
    applyJvmOptions(config); // The request to the launcher is the first connection.
    try {
      return RunningCluster.control(new ClusterDirectory(config.dataDirectory()))
          .tryCall(REQUEST, 0)
          .map(launcher -> merge(config, launcher))
          .orElse(config);
    } catch (ControlException e) {
      warn.accept("warning: the settings of the running cluster are unknown: " + Reasons.of(e));
      return config;
    }
  }

  /** Takes each setting that the command lacks from the launcher, if both use the same store. */
  static ClusterConfig merge(ClusterConfig config, JsonNode launcher) {
    String endpoint = config.get(Settings.S3_ENDPOINT_URL);
    if (!endpoint.isEmpty()
        && !endpoint.equals(launcher.path(Settings.S3_ENDPOINT_URL.name()).asString(""))) {
      return config;
    }
    Map<String, String> merged = config.environment();
    for (Setting<?> setting : SETTINGS) {
      if (!config.isSet(setting)) {
        merged.put(setting.variable(), launcher.path(setting.name()).asString(""));
      }
    }
    return ConfigLoader.load(Map.of(), merged);
  }
}
