package io.raftlessons.cluster.config;

import io.raftlessons.cluster.text.Utf8Text;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Loads the configuration. Flags override the environment, which overrides the configuration file,
 * which overrides the defaults.
 */
public final class ConfigLoader {
  private static final int MAX_FILE_BYTES = 1 << 20;

  /**
   * The variable in which the script {@code cluster} passes the data directory that is used if the
   * user has not set one. Without it, the default would depend on the working directory.
   */
  private static final String DEFAULT_DATA_DIR = "RAFT_DEFAULT_DATA_DIR";

  /**
   * Spaces around a value, including no-break spaces. The loader removes spaces around values,
   * because a user could not see them in an error message.
   */
  private static final Pattern BLANKS_AROUND = Pattern.compile("^[\\s\\h]+|[\\s\\h]+$");

  private ConfigLoader() {}

  /**
   * @param flags values of the flags by setting name, without the dashes
   * @param environment values by variable name; an empty value counts as not set
   * @throws ConfigException at the first invalid setting
   */
  public static ClusterConfig load(Map<String, String> flags, Map<String, String> environment) {
    String file = Settings.CONFIG_FILE.name();
    String fromEnvironment = environment.getOrDefault(Settings.CONFIG_FILE.variable(), "");
    String path = flags.getOrDefault(file, fromEnvironment);

    Map<String, String> values = new TreeMap<>();
    String data = environment.getOrDefault(DEFAULT_DATA_DIR, "");
    if (!data.isEmpty()) {
      put(values, Settings.DATA_DIR, data, "environment variable " + DEFAULT_DATA_DIR);
    }
    if (!path.isEmpty()) {
      readFile(Path.of(path), values);
    }
    for (Setting<?> setting : Settings.ALL) {
      String variable = environment.getOrDefault(setting.variable(), "");
      if (!variable.isEmpty()) {
        put(values, setting, variable, "environment variable " + setting.variable());
      }
      String flag = flags.get(setting.name());
      if (flag != null) {
        put(values, setting, flag, "flag " + setting.flag());
      }
    }
    Settings.TOKEN_FILES.forEach(
        (token, tokenFile) -> {
          if (!values.containsKey(token.name())
              || overrides(tokenFile, token, flags, environment)) {
            readToken(values, token, tokenFile);
          }
        });
    return new ClusterConfig(values);
  }

  /**
   * Describes the variables that have the prefix of Restate, and so no effect. Those that Restate's
   * command-line tool reads are left out.
   */
  public static List<String> foreignVariables(Map<String, String> environment) {
    return environment.keySet().stream()
        .filter(name -> name.matches("RESTATE_(?!ADMIN_URL|AUTH_TOKEN|ENVIRONMENT|CLI_).*"))
        .sorted()
        .map(
            name -> {
              String own = name.replaceFirst("RESTATE_", "RAFT_");
              boolean exists =
                  Settings.ALL.stream().anyMatch(setting -> setting.variable().equals(own));
              return name
                  + " has no effect: "
                  + (exists ? "set " + own : "'cluster node --help' lists the settings");
            })
        .toList();
  }

  /** Returns whether a token's file has a higher priority than the token, which has no flag. */
  private static boolean overrides(
      Setting<?> file,
      Setting<?> token,
      Map<String, String> flags,
      Map<String, String> environment) {
    return flags.containsKey(file.name())
        || (!environment.getOrDefault(file.variable(), "").isEmpty()
            && environment.getOrDefault(token.variable(), "").isEmpty());
  }

  private static void readToken(Map<String, String> values, Setting<?> token, Setting<?> file) {
    String path = values.getOrDefault(file.name(), "");
    if (path.isEmpty()) {
      return;
    }
    String content =
        new String(SecurityFiles.readSecret(Path.of(path)), StandardCharsets.ISO_8859_1);
    put(values, token, BLANKS_AROUND.matcher(content).replaceAll(""), "file " + path);
  }

  private static void readFile(Path path, Map<String, String> values) {
    Properties properties = new Properties();
    try {
      if (Files.size(path) > MAX_FILE_BYTES) {
        throw new ConfigException("configuration file " + path + " is larger than 1 MiB");
      }
      properties.load(new StringReader(Utf8Text.decode(Files.readAllBytes(path))));
    } catch (CharConversionException e) {
      throw new ConfigException(
          "configuration file %s %s: save it as UTF-8".formatted(path, e.getMessage()));
    } catch (IOException e) {
      throw new ConfigException("cannot read configuration file " + path + ": " + reason(e));
    } catch (IllegalArgumentException e) {
      throw new ConfigException("configuration file " + path + ": " + e.getMessage());
    }
    for (String key : properties.stringPropertyNames().stream().sorted().toList()) {
      Setting<?> setting = find(key, path);
      put(values, setting, value(setting, properties.getProperty(key)), "file " + path);
    }
  }

  /** Removes blanks around a value, and quotes if they cannot be part of a password. */
  private static String value(Setting<?> setting, String written) {
    String value = BLANKS_AROUND.matcher(written).replaceAll("");
    char first = value.isEmpty() ? 0 : value.charAt(0);
    boolean quoted =
        (first == '"' || first == '\'')
            && value.length() >= 2
            && value.charAt(value.length() - 1) == first;
    return quoted && !setting.secret() ? value.substring(1, value.length() - 1).strip() : value;
  }

  private static Setting<?> find(String key, Path path) {
    for (Setting<?> setting : Settings.ALL) {
      if (setting.name().equals(key) && !setting.equals(Settings.CONFIG_FILE)) {
        return setting;
      }
    }
    throw new ConfigException(
        "file %s: there is no setting '%s' (did you mean '%s'?)"
            .formatted(path, key, nearest(key)));
  }

  /** Returns the name of the setting with the smallest edit distance to a misspelled one. */
  static String nearest(String key) {
    return Settings.ALL.stream()
        .filter(setting -> !setting.equals(Settings.CONFIG_FILE))
        .map(Setting::name)
        .min(Comparator.comparingInt(name -> distance(key, name)))
        .orElseThrow();
  }

  /** Returns the Levenshtein distance of two strings. */
  static int distance(String a, String b) {
    int[] row = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int substituted = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(substituted, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[b.length()];
  }

  private static void put(
      Map<String, String> values, Setting<?> setting, String value, String origin) {
    if (!setting.type().accepts().test(value)) {
      throw new ConfigException(
          "%s: %s is '%s', but it must be %s"
              .formatted(
                  origin,
                  setting.name(),
                  setting.secret() ? "(not shown)" : value,
                  setting.type().describe()));
    }
    values.put(setting.name(), value);
  }

  private static String reason(IOException e) {
    return e instanceof java.nio.file.NoSuchFileException ? "no such file" : e.toString();
  }
}
