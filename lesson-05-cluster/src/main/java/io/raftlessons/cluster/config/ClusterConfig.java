package io.raftlessons.cluster.config;

import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.runtime.Address;
import java.net.URI;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/** The checked values of all settings. Immutable. Created by {@link ConfigLoader}. */
public final class ClusterConfig {
  /** Finds an address in a list. The brackets of a JSON list do not belong to an IPv6 address. */
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(?:\\[[0-9A-Fa-f:.]++]|[A-Za-z0-9._-]++):[0-9]++");

  private final Map<String, String> values;
  private final List<String> warnings;

  /**
   * @throws ConfigException if settings contradict each other
   */
  ClusterConfig(Map<String, String> values, List<String> warnings) {
    this.warnings = List.copyOf(warnings);
    this.values = new TreeMap<>(values);
    long third = get(Settings.ELECTION_TIMEOUT).toMillis() / 3;
    if (third < get(Settings.HEARTBEAT_INTERVAL).toMillis()) {
      this.values.putIfAbsent(Settings.HEARTBEAT_INTERVAL.name(), third + "ms");
    }
    this.values.putIfAbsent(
        Settings.STOP_TIMEOUT.name(),
        new StopLimits(get(Settings.ELECTION_TIMEOUT)).total().toSeconds() + "s");
    checkTimes();
    checkAdvertisedAddress();
    checkCredentials();
    checkTls();
  }

  private String text(Setting<?> setting) {
    return values.getOrDefault(setting.name(), setting.defaultValue());
  }

  /** Returns the value of a setting. Settings that depend on others have methods of their own. */
  public <T> T get(Setting<T> setting) {
    return setting.type().parse().apply(text(setting));
  }

  /** Returns whether a flag, a variable or the file gives the setting a value. */
  public boolean isSet(Setting<?> setting) {
    return values.containsKey(setting.name());
  }

  /** Returns a sentence for each setting that is valid, but may not mean what the user intends. */
  public List<String> warnings() {
    return warnings;
  }

  public String clusterName() {
    return get(Settings.CLUSTER_NAME);
  }

  public Path dataDirectory() {
    return Path.of(get(Settings.DATA_DIR)).toAbsolutePath().normalize();
  }

  public String bindAddress() {
    return get(Settings.BIND_ADDRESS);
  }

  /** Returns whether a node without data may create a new cluster. */
  public boolean autoProvision() {
    String value = get(Settings.AUTO_PROVISION);
    return Boolean.parseBoolean(value)
        || onlyNode().map(ClusterConfig::nodeName).equals(Optional.of(value));
  }

  /** Returns the addresses of other nodes at which a node looks for its cluster; may be empty. */
  public List<String> metadataAddresses() {
    return HOST_AND_PORT
        .matcher(get(Settings.METADATA_ADDRESSES))
        .results()
        .map(MatchResult::group)
        .toList();
  }

  /** Returns {@code bootstrap-expect}, which by default is the number of listed addresses. */
  public int expectedNodes() {
    return get(Settings.BOOTSTRAP_EXPECT).orElse(Math.max(1, metadataAddresses().size()));
  }

  /** Returns the URLs of the admin ports that commands use, without a slash at the end. */
  public List<URI> adminUrls() {
    String urls = get(Settings.ADMIN);
    return urls.isEmpty()
        ? List.of()
        : Stream.of(urls.split(",")).map(url -> URI.create(url.replaceAll("/$", ""))).toList();
  }

  /** Returns the files for TLS; empty if the listeners do not use TLS. */
  public Optional<TlsFiles> tls() {
    return get(Settings.CERTIFICATE_FILE).isEmpty()
        ? Optional.empty()
        : Optional.of(
            new TlsFiles(
                Path.of(get(Settings.CA_FILE)),
                ofThisNode(Settings.CERTIFICATE_FILE),
                ofThisNode(Settings.KEY_FILE)));
  }

  /** Returns a path in which {@code {node}} stands for the name of this process's node. */
  private Path ofThisNode(Setting<?> file) {
    String node = onlyNode().map(ClusterConfig::nodeName).orElse("{node}");
    return Path.of(text(file).replace("{node}", node));
  }

  /** Returns the file with trusted certificates; empty to trust those of the Java installation. */
  public Optional<Path> authorities() {
    return Optional.of(get(Settings.CA_FILE)).filter(file -> !file.isEmpty()).map(Path::of);
  }

  /** Returns the maximum heap size of a node, in the format of {@code -Xmx}, or "auto". */
  public String heap() {
    return text(Settings.HEAP);
  }

  public int port(int node, Listener listener) {
    return get(Settings.port(node, listener));
  }

  public Map<Listener, Integer> ports(int node) {
    Map<Listener, Integer> ports = new EnumMap<>(Listener.class);
    for (Listener listener : Listener.values()) {
      ports.put(listener, port(node, listener));
    }
    return ports;
  }

  /**
   * Returns the address at which others reach a node's listener, as {@code host:port}.
   *
   * @throws ConfigException if no connection can be made to that host
   */
  public String advertised(int node, Listener listener) {
    requireUsable(Settings.ADVERTISED_ADDRESS);
    String host = get(Settings.ADVERTISED_ADDRESS);
    return Address.withBrackets(host) + ":" + port(node, listener);
  }

  /** Returns where in S3 snapshots are uploaded to; empty if they stay on the nodes. */
  public Optional<SnapshotDestination> snapshotDestination() {
    return SnapshotDestination.parse(get(Settings.SNAPSHOT_DESTINATION));
  }

  /** Returns the same settings, with snapshots that stay on the nodes. */
  public ClusterConfig withoutSnapshotsInS3() {
    Map<String, String> changed = new TreeMap<>(values);
    changed.put(Settings.SNAPSHOT_DESTINATION.name(), SnapshotDestination.NONE);
    return new ClusterConfig(changed, warnings);
  }

  /** Returns whether the launcher runs the S3 server for the snapshots. */
  public boolean embedsS3() {
    return snapshotDestination().isPresent() && get(Settings.S3_ENDPOINT_URL).isEmpty();
  }

  /** Returns the URL of the S3 server, whether the launcher runs it or not. */
  public URI s3Endpoint() {
    String endpoint = get(Settings.S3_ENDPOINT_URL);
    return URI.create(endpoint.isEmpty() ? "http://127.0.0.1:" + get(Settings.S3_PORT) : endpoint);
  }

  public Optional<AwsBasicCredentials> s3Keys() {
    return both(Settings.S3_ACCESS_KEY_ID, Settings.S3_SECRET_ACCESS_KEY);
  }

  /** Returns the user of the S3 server that the launcher runs; empty if it is not set. */
  public Optional<AwsBasicCredentials> s3Root() {
    return both(Settings.S3_ROOT_USER, Settings.S3_ROOT_PASSWORD);
  }

  private Optional<AwsBasicCredentials> both(Setting<?> name, Setting<?> secret) {
    return text(name).isEmpty()
        ? Optional.empty()
        : Optional.of(AwsBasicCredentials.create(text(name), text(secret)));
  }

  public String url(int node, Listener listener) {
    return (tls().isPresent() ? "https://" : "http://") + advertised(node, listener);
  }

  /** Returns the server id that a node has in the Raft configuration. */
  public static String nodeName(int node) {
    return "node-" + node;
  }

  public static int nodeNumber(String name) {
    return Integer.parseInt(name.substring("node-".length()));
  }

  /** Returns the number of the node that this process runs; empty if no setting names one. */
  public Optional<Integer> onlyNode() {
    return (get(Settings.NODE_NAME) + text(Settings.FORCE_NODE_ID)).isEmpty()
        ? Optional.empty()
        : Optional.of(thisNode());
  }

  /**
   * Returns the number of the node that this process runs.
   *
   * @throws ConfigException if neither name nor number is set, or if they contradict each other
   */
  public int thisNode() {
    String name = get(Settings.NODE_NAME);
    String id = text(Settings.FORCE_NODE_ID);
    if (name.isEmpty() && id.isEmpty()) {
      throw new ConfigException(
          "this process does not know which node it runs: set "
              + Settings.NODE_NAME.variable()
              + ", for example to node-1");
    }
    if (id.isEmpty()) {
      return nodeNumber(name);
    }
    int node = Integer.parseInt(id);
    if (!name.isEmpty() && !name.equals(nodeName(node))) {
      throw new ConfigException(
          "%s is %s, but %s is %s"
              .formatted(Settings.NODE_NAME.name(), name, Settings.FORCE_NODE_ID.name(), id));
    }
    return node;
  }

  /** Returns a warning if the uploads of this node would delete the history in S3. */
  public Optional<String> historyWarning() {
    return snapshotDestination()
        .flatMap(destination -> get(Settings.SNAPSHOTS_RETAINED))
        .map(
            count ->
                "%s is %s, so a leader with this setting deletes all older snapshots in S3, also the history and the manual ones. Remove the setting to keep the history"
                    .formatted(Settings.SNAPSHOTS_RETAINED.name(), count));
  }

  /** Returns the environment for another process, which then reads no configuration file. */
  public Map<String, String> environment() {
    Map<String, String> environment = new LinkedHashMap<>();
    for (Setting<?> setting : Settings.ALL) {
      environment.put(setting.variable(), text(setting));
    }
    // The other process would take a default for the user's choice, which has another meaning.
    for (Setting<?> setting :
        List.of(
            Settings.SNAPSHOT_INTERVAL,
            Settings.REQUIRE_UNUSED_DESTINATION,
            Settings.MAX_ATTEMPTS)) {
      if (!isSet(setting)) {
        environment.put(setting.variable(), "");
      }
    }
    environment.put(Settings.CONFIG_FILE.variable(), "");
    environment.put(Settings.DATA_DIR.variable(), dataDirectory().toString());
    return environment;
  }

  /** Returns the same variables for the process that runs the given node. */
  public Map<String, String> environmentOf(int node) {
    Map<String, String> environment = environment();
    environment.put(Settings.NODE_NAME.variable(), nodeName(node));
    environment.put(Settings.FORCE_NODE_ID.variable(), "");
    return environment;
  }

  private void checkTimes() {
    if (get(Settings.HEARTBEAT_INTERVAL).multipliedBy(2).compareTo(get(Settings.ELECTION_TIMEOUT))
        > 0) {
      throw new ConfigException(
          "%s (%s) must be at most half of %s (%s)"
              .formatted(
                  Settings.HEARTBEAT_INTERVAL.name(),
                  text(Settings.HEARTBEAT_INTERVAL),
                  Settings.ELECTION_TIMEOUT.name(),
                  text(Settings.ELECTION_TIMEOUT)));
    }
  }

  /**
   * Checks the addresses in a setting. Call this only where they are needed, because a process must
   * run in spite of an address that it does not use.
   *
   * @throws ConfigException if no connection can be made to one of the addresses
   */
  public void requireUsable(Setting<String> addresses) {
    boolean isPeers = addresses.equals(Settings.METADATA_ADDRESSES);
    String value = isPeers ? String.join(",", metadataAddresses()) : get(addresses);
    Optional<String> problem = AddressSettings.problem(addresses, value);
    if (problem.isPresent()) {
      throw new ConfigException(
          "%s (%s) is '%s': %s"
              .formatted(addresses.name(), addresses.variable(), text(addresses), problem.get()));
    }
  }

  /**
   * Checks the URL of the store like {@link #requireUsable}, if snapshots go there. Call this only
   * for a new node: a node with data serves its clients even if its uploads fail.
   */
  public void requireUsableStore() {
    if (snapshotDestination().isPresent()) {
      requireUsable(Settings.S3_ENDPOINT_URL);
    }
  }

  /** Throws a {@link ConfigException} if the advertised or the bind address is malformed. */
  public void requireUsableListeners() {
    requireUsable(Settings.ADVERTISED_ADDRESS);
    // A listener can bind to any name that the system resolves, also to one with an underscore.
    if (bindAddress().contains(":")) {
      requireUsable(Settings.BIND_ADDRESS);
    }
  }

  private void checkAdvertisedAddress() {
    String address = get(Settings.ADVERTISED_ADDRESS);
    // Other spellings of these addresses, such as "::0", get only a warning from the transport.
    if (address.equals("0.0.0.0") || address.equals("::")) {
      throw new ConfigException(
          "%s is %s, which is no address to connect to; set it to an address of this machine"
              .formatted(Settings.ADVERTISED_ADDRESS.name(), address));
    }
  }

  /**
   * Checks the ports of all nodes, or those of the only node that this process runs. Only processes
   * that run nodes need this: on several machines, the nodes may have the same ports.
   *
   * @throws ConfigException if two listeners have the same port
   */
  public void requireDistinctPorts() {
    Map<Integer, Setting<?>> taken = new TreeMap<>();
    int first = onlyNode().orElse(1);
    int last = onlyNode().orElse(Settings.MAX_NODES);
    for (int node = first; node <= last; node++) {
      for (Listener listener : Listener.values()) {
        take(Settings.port(node, listener), taken);
      }
    }
    if (embedsS3()) {
      take(Settings.S3_PORT, taken);
    }
  }

  private void take(Setting<Integer> port, Map<Integer, Setting<?>> taken) {
    Setting<?> other = taken.putIfAbsent(get(port), port);
    if (other != null) {
      throw new ConfigException(
          "port %s is used by both %s and %s: change one of them"
              .formatted(get(port), other.name(), port.name()));
    }
  }

  private void checkCredentials() {
    checkBothOrNone(Settings.S3_ACCESS_KEY_ID, Settings.S3_SECRET_ACCESS_KEY);
    checkBothOrNone(Settings.S3_ROOT_USER, Settings.S3_ROOT_PASSWORD);
  }

  private void checkTls() {
    checkBothOrNone(Settings.CERTIFICATE_FILE, Settings.KEY_FILE);
    if (!get(Settings.CERTIFICATE_FILE).isEmpty() && authorities().isEmpty()) {
      throw new ConfigException(
          "%s is set, so %s must be set, too: nodes check each other's certificates"
              .formatted(Settings.CERTIFICATE_FILE.name(), Settings.CA_FILE.name()));
    }
  }

  private void checkBothOrNone(Setting<?> one, Setting<?> other) {
    if (text(one).isEmpty() != text(other).isEmpty()) {
      throw new ConfigException(
          "set both %s and %s, or neither of them".formatted(one.name(), other.name()));
    }
  }
}
