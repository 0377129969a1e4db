package ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A command of the ledger. Logs store commands as text, so later versions must parse them too, and
 * give them the same meaning. A text that {@link #parse} refuses is invalid if a client sends it,
 * and must not be proposed. In the log, such a text is a command of a later version.
 */
sealed interface Request {
  /** The size of the longest valid command. */
  int MAX_BYTES = 16 << 10;

  /** The pattern for the name of an account or the id of a transfer. */
  String NAME = "([\\w.-]{1,64})";

  /** The command {@code open ACCOUNT DEPOSIT}. */
  record Open(String account, long deposit) implements Request {
    private static final Pattern FORMAT = Pattern.compile("open " + NAME + " (\\d{1,18})");
  }

  /** The command {@code transfer ID PAYER PAYEE AMOUNT [MEMO]}. The client chooses the id. */
  record Transfer(String id, String payer, String payee, long amount, String memo)
      implements Request {
    private static final Pattern FORMAT =
        Pattern.compile("(?s)transfer %1$s %1$s %1$s ([1-9]\\d{0,17})(?: (.*))?".formatted(NAME));
  }

  /** Returns the request in a command, or an empty result if this version knows none. */
  static Optional<Request> parse(byte[] command) {
    if (command.length > MAX_BYTES) {
      return Optional.empty();
    }
    String text = new String(command, UTF_8);
    Matcher open = Open.FORMAT.matcher(text);
    if (open.matches()) {
      return Optional.of(new Open(open.group(1), Long.parseLong(open.group(2))));
    }
    Matcher transfer = Transfer.FORMAT.matcher(text);
    if (!transfer.matches()) {
      return Optional.empty();
    }
    long amount = Long.parseLong(transfer.group(4));
    String memo = Objects.requireNonNullElse(transfer.group(5), "");
    return Optional.of(
        new Transfer(transfer.group(1), transfer.group(2), transfer.group(3), amount, memo));
  }
}
