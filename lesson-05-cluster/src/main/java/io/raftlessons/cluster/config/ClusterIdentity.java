package io.raftlessons.cluster.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Locale;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The identity of the cluster to which a data directory belongs, as stored in its file {@code
 * cluster.json}.
 *
 * @param name 1 to 64 characters
 * @param fingerprint random number, never 0; servers refuse messages with another fingerprint
 * @param bootstrapped whether the first nodes have received the first configuration. After that, a
 *     node with an empty directory is a new node, which waits until it is added
 * @param partitions how many partitions the users' keys are divided into; 0 in backups, and in data
 *     that the launcher has not upgraded yet
 */
public record ClusterIdentity(String name, long fingerprint, boolean bootstrapped, int partitions) {
  /** Name of the file that stores the identity. */
  public static final String FILE = "cluster.json";

  /**
   * Version of the data directory's layout without partitions, and of backups. In format 1, the
   * logs of the nodes contained no configuration.
   */
  public static final int FORMAT = 2;

  /**
   * Version of the layout with partitions. Programs that do not know partitions refuse it, because
   * they would not find the keys.
   */
  public static final int FORMAT_WITH_PARTITIONS = 3;

  private static final int MAX_BYTES = 4096;
  private static final JsonMapper JSON = new JsonMapper();

  /** Creates the identity of a new cluster, with a random fingerprint. */
  public static ClusterIdentity create(String name) {
    SecureRandom random = new SecureRandom();
    long fingerprint = random.nextLong();
    while (fingerprint == 0) {
      fingerprint = random.nextLong();
    }
    return new ClusterIdentity(name, fingerprint, false, 0);
  }

  /** Returns the same identity, marked as bootstrapped. */
  public ClusterIdentity afterBootstrap() {
    return new ClusterIdentity(name, fingerprint, true, partitions);
  }

  /** Returns the same identity with this number of partitions. */
  public ClusterIdentity withPartitions(int count) {
    return new ClusterIdentity(name, fingerprint, bootstrapped, count);
  }

  /**
   * Reads the identity of a data directory.
   *
   * @throws ConfigException if the file is damaged or has another format
   * @throws IOException if the file cannot be read
   */
  public static ClusterIdentity read(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (Files.size(file) > MAX_BYTES) {
      throw new ConfigException(file + " is damaged: it is larger than " + MAX_BYTES + " bytes");
    }
    return parse(file.toString(), Files.readAllBytes(file));
  }

  /**
   * Parses the content of such a file.
   *
   * @param file name of the file for error messages
   * @throws ConfigException if the content is damaged or has another format
   */
  public static ClusterIdentity parse(String file, byte[] content) {
    JsonNode json;
    try {
      json = JSON.readTree(content);
    } catch (JacksonException e) {
      throw new ConfigException(file + " is damaged: " + e.getOriginalMessage());
    }
    checkFormat(file, json.path("format").asInt(0));
    String name = json.path("name").asString("");
    long fingerprint = parse(json.path("fingerprint").asString(""));
    if (name.isEmpty() || fingerprint == 0) {
      throw new ConfigException(file + " is damaged: it has no name or no fingerprint");
    }
    int partitions = json.path("partitions").asInt(0);
    if (partitions > 0 != (json.path("format").asInt(0) == FORMAT_WITH_PARTITIONS)) {
      throw new ConfigException(file + " is damaged: its format does not fit its partitions");
    }
    return new ClusterIdentity(
        name, fingerprint, json.path("bootstrapped").asBoolean(false), partitions);
  }

  /** Returns the content of the file. */
  public String json() {
    ObjectNode json =
        JSON.createObjectNode()
            .put("format", partitions == 0 ? FORMAT : FORMAT_WITH_PARTITIONS)
            .put("name", name)
            .put("fingerprint", fingerprintText())
            .put("bootstrapped", bootstrapped);
    if (partitions > 0) {
      json.put("partitions", partitions);
    }
    return json.toPrettyString() + "\n";
  }

  /** Returns the fingerprint as 16 hexadecimal digits. */
  public String fingerprintText() {
    return "%016x".formatted(fingerprint);
  }

  private static void checkFormat(String file, int format) {
    if (format > FORMAT_WITH_PARTITIONS) {
      throw new ConfigException(
          String.format(
              Locale.ROOT,
              "%s has format %d, which is newer than this program (format %d): run a newer program, or give another directory with --data",
              file,
              format,
              FORMAT_WITH_PARTITIONS));
    }
    if (format < FORMAT) {
      throw new ConfigException(
          String.format(
              Locale.ROOT,
              "%s has format %d, which this program (format %d) cannot read: run the program that wrote it, or give another directory with --data",
              file,
              format,
              FORMAT));
    }
  }

  private static long parse(String text) {
    try {
      return text.length() == 16 ? Long.parseUnsignedLong(text, 16) : 0;
    } catch (NumberFormatException e) {
      return 0; // The caller reports this as a missing fingerprint.
    }
  }
}
