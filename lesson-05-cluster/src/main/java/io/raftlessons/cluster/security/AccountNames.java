package io.raftlessons.cluster.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import io.raftlessons.cluster.config.ConfigException;
import io.raftlessons.cluster.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.LoggerFactory;

/**
 * The names of the accounts in {@code /etc/passwd}. The system's own look-up may wait for a
 * directory server, which a thread that accepts connections must not do. Immutable.
 */
public final class AccountNames {
  private static final Path FILE = Path.of("/etc/passwd");
  private static final String NUMBER = "[0-9]{1,10}";

  /** The uid of each name, in the order of the file. */
  private final Map<String, Long> uids = new LinkedHashMap<>();

  /**
   * @param passwd lines of the form "name:password:uid:…"
   */
  public AccountNames(String passwd) {
    for (String line : passwd.lines().toList()) {
      List<String> fields = Splitter.on(':').splitToList(line);
      if (fields.size() > 2 && fields.get(2).matches(NUMBER)) {
        uids.putIfAbsent(fields.getFirst(), Long.parseLong(fields.get(2)));
      }
    }
  }

  static AccountNames ofThisMachine() {
    try {
      return new AccountNames(new String(Files.readAllBytes(FILE), UTF_8));
    } catch (IOException e) {
      LoggerFactory.getLogger(AccountNames.class).debug("accounts have only numbers", e);
      return new AccountNames("");
    }
  }

  /**
   * Returns the uid of an account in the settings, which is a name or a number.
   *
   * @throws ConfigException if the name is unknown
   */
  long uid(String account) {
    if (account.matches(NUMBER)) {
      return Long.parseLong(account);
    }
    Long uid = uids.get(account);
    if (uid == null) {
      throw new ConfigException(
          "%s lists '%s', but %s has no such account. Correct the name, or list the number that 'id -u %s' prints"
              .formatted(Settings.ALLOWED_ACCOUNTS.name(), account, FILE, account));
    }
    return uid;
  }

  /** Returns a text such as "nobody (uid 65534)", or "uid 1234" if the account has no name. */
  String describe(long uid) {
    return uids.entrySet().stream()
        .filter(account -> account.getValue() == uid)
        .map(account -> account.getKey() + " (uid " + uid + ")")
        .findFirst()
        .orElse("uid " + uid);
  }
}
