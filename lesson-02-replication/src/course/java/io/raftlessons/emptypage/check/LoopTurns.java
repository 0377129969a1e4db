package io.raftlessons.emptypage.check;

/**
 * Counts the turns of the student's loops in the running call, and limits them for one object of
 * the student's class. The count is static, so only one thread at a time may run such code.
 */
public final class LoopTurns {
  /** The limit of one call while the logs are empty. An endless loop reaches it in a moment. */
  private static final int PER_CALL = 200_000;

  /** The limit of an average call while the logs are empty. A stage makes a million calls. */
  private static final int PER_AVERAGE_CALL = 20_000;

  /** The turns by which all calls to one object together may exceed that average. */
  private static final int RESERVE = 1_000_000;

  /**
   * How often a call may also search the whole log for each of its entries. A right commit loop may
   * look for the newest configuration once or twice for each entry and each server.
   */
  private static final int SEARCHES_PER_ENTRY = 20;

  /** The length from which a log raises the limits no further. No walk needs a longer one. */
  private static final int LONGEST_LOG = 600;

  /**
   * How many of the student's methods may begin between two turns while the logs are empty. A right
   * class may fill a large table with a stream, whose turns nobody counts. With a much higher
   * limit, an endless stream that collects its elements would fill the heap first.
   */
  private static final int METHODS = 20_000_000;

  /** The methods that a stream may run for each turn of a search of the log. */
  private static final int METHODS_PER_TURN = 5;

  /**
   * The limit of a class that has exceeded {@link #METHODS}. Its story takes many more such calls.
   */
  private static final int METHODS_AFTER_ENDLESS_STREAM = 1_000_000;

  /** The one of those two limits that holds for the loaded class. */
  private static int methods = METHODS;

  // The running call
  private static int turns;
  private static int limit = PER_CALL;
  private static int methodsSinceTurn;
  private static int methodLimit = methods;

  /** The turns that the calls to this object have been granted, and have not used. */
  private long unused = RESERVE;

  LoopTurns() {}

  /** Grants the full limit of methods to a class that is newly loaded. */
  public static void beginClass() {
    methods = METHODS;
    methodLimit = methods;
  }

  /** Starts the count of a call at 0. */
  public static void restart() {
    turns = 0;
    methodsSinceTurn = 0;
  }

  /** Counts a turn, and returns whether the running call is still within its limit. */
  public static boolean tryTurn() {
    methodsSinceTurn = 0;
    return ++turns <= limit;
  }

  /** Counts the start of a method, and returns whether the running call is within its limit. */
  public static boolean tryMethod() {
    if (++methodsSinceTurn <= methodLimit) {
      return true;
    }
    methods = METHODS_AFTER_ENDLESS_STREAM;
    turns = Math.max(turns, limit); // so that the search for a short story knows the cost
    return false;
  }

  /** Sets the limit of a call in a group whose longest log has a number of entries. */
  void beginCall(int longestLog) {
    int entries = Math.min(longestLog, LONGEST_LOG);
    int forSearches = SEARCHES_PER_ENTRY * entries * entries;
    unused += PER_AVERAGE_CALL + forSearches;
    limit = (int) Math.min(unused, PER_CALL + forSearches);
    methodLimit = methods + METHODS_PER_TURN * forSearches;
    restart();
  }

  /** Charges the call to this object, and resets the limit for calls that have no such object. */
  void endCall() {
    unused -= turns;
    limit = PER_CALL;
    methodsSinceTurn = 0;
    methodLimit = methods;
  }

  static int ofLastCall() {
    return turns;
  }
}
