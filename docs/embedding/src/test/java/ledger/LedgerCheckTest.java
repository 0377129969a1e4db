package ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.testing.StateMachineCheck;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LedgerCheckTest {
  // With few names and ids, the commands often meet the same account or repeat an id.
  static final List<String> NAMES = List.of("alice", "bob", "carol");
  static final List<String> IDS = List.of("t1", "t2", "t3", "t4", "t5", "t6", "t7", "t8");
  private static final List<String> AMOUNTS = List.of("1", "30", "100", "1000");
  private static final List<String> MEMOS = List.of("", "007", "Zoë's rent\n", "\0");

  @Test
  void resultsAndStateDependOnlyOnTheLog() {
    StateMachineCheck.ofStored(Ledger::open, LedgerCheckTest::randomCommand)
        .state(LedgerCheckTest::balancesAndReceipts)
        .run();
  }

  static byte[] randomCommand(Random random) {
    String payee = any(NAMES, random);
    String amount = any(AMOUNTS, random);
    List<String> words =
        random.nextBoolean()
            ? List.of("open", payee, amount)
            : List.of(
                "transfer",
                any(IDS, random),
                any(NAMES, random),
                payee,
                amount,
                any(MEMOS, random));
    return String.join(" ", words).getBytes(UTF_8);
  }

  private static String any(List<String> values, Random random) {
    return values.get(random.nextInt(values.size()));
  }

  private static List<?> balancesAndReceipts(Ledger ledger) {
    return List.of(
        NAMES.stream().map(ledger::balance).toList(), IDS.stream().map(ledger::receipt).toList());
  }
}
