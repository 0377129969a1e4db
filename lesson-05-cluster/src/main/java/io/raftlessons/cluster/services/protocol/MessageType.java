package io.raftlessons.cluster.services.protocol;

/** The message types of the service protocol that this server uses. */
public final class MessageType {
  public static final int START = 0x0000;
  public static final int SUSPENSION = 0x0001;
  public static final int ERROR = 0x0002;
  public static final int END = 0x0003;
  public static final int COMMAND_ACK = 0x0004;
  public static final int PROPOSE_RUN_COMPLETION = 0x0005;
  public static final int AWAITING_ON = 0x0006;
  public static final int PROPOSE_RUN_COMPLETION_ACK = 0x0007;

  public static final int INPUT = 0x0400;
  public static final int OUTPUT = 0x0401;
  public static final int GET_LAZY_STATE = 0x0402;
  public static final int SET_STATE = 0x0403;
  public static final int CLEAR_STATE = 0x0404;
  public static final int CLEAR_ALL_STATE = 0x0405;
  public static final int GET_LAZY_STATE_KEYS = 0x0406;
  public static final int GET_EAGER_STATE = 0x0407;
  public static final int GET_EAGER_STATE_KEYS = 0x0408;
  public static final int GET_PROMISE = 0x0409;
  public static final int PEEK_PROMISE = 0x040A;
  public static final int COMPLETE_PROMISE = 0x040B;
  public static final int SLEEP = 0x040C;
  public static final int CALL = 0x040D;
  public static final int ONE_WAY_CALL = 0x040E;
  public static final int SEND_SIGNAL = 0x0410;
  public static final int RUN = 0x0411;
  public static final int ATTACH_INVOCATION = 0x0412;
  public static final int GET_INVOCATION_OUTPUT = 0x0413;
  public static final int COMPLETE_AWAKEABLE = 0x0414;

  public static final int CALL_INVOCATION_ID = 0x800E;
  public static final int SIGNAL = 0xFBFF;

  private static final int FIRST_COMMAND = 0x0400;
  private static final int FIRST_NOTIFICATION = 0x8000;

  private MessageType() {}

  /** Returns whether a service sends this type as an entry of its journal. */
  public static boolean isCommand(int type) {
    return type >= FIRST_COMMAND && type < FIRST_NOTIFICATION;
  }

  /** Returns whether this is the last message that a service sends in an attempt. */
  public static boolean endsAttempt(int type) {
    return type == SUSPENSION || type == ERROR || type == END;
  }

  public static boolean isFromService(int type) {
    return isCommand(type) || endsAttempt(type) || type == PROPOSE_RUN_COMPLETION;
  }

  /** Returns whether the service may wait until the server has applied a message of this type. */
  public static boolean needsAnswer(int type) {
    return switch (type) {
      case OUTPUT,
          SET_STATE,
          CLEAR_STATE,
          CLEAR_ALL_STATE,
          GET_EAGER_STATE,
          GET_EAGER_STATE_KEYS,
          RUN ->
          false;
      default -> true;
    };
  }

  /** Returns whether the server sends this type as an entry of the journal. */
  public static boolean isNotification(int type) {
    return type >= FIRST_NOTIFICATION;
  }

  public static int completionOf(int command) {
    return command + 0x7C00;
  }

  /** Returns the name of a type for users; its number if it is unknown. */
  public static String nameOf(int type) {
    return switch (type) {
      case INPUT -> "Input";
      case OUTPUT -> "Output";
      case GET_LAZY_STATE -> "GetLazyState";
      case SET_STATE -> "SetState";
      case CLEAR_STATE -> "ClearState";
      case CLEAR_ALL_STATE -> "ClearAllState";
      case GET_LAZY_STATE_KEYS -> "GetLazyStateKeys";
      case GET_EAGER_STATE -> "GetEagerState";
      case GET_EAGER_STATE_KEYS -> "GetEagerStateKeys";
      case GET_PROMISE -> "GetPromise";
      case PEEK_PROMISE -> "PeekPromise";
      case COMPLETE_PROMISE -> "CompletePromise";
      case SLEEP -> "Sleep";
      case CALL -> "Call";
      case ONE_WAY_CALL -> "OneWayCall";
      case SEND_SIGNAL -> "SendSignal";
      case RUN -> "Run";
      case ATTACH_INVOCATION -> "AttachInvocation";
      case GET_INVOCATION_OUTPUT -> "GetInvocationOutput";
      case COMPLETE_AWAKEABLE -> "CompleteAwakeable";
      case CALL_INVOCATION_ID -> "InvocationId";
      case SIGNAL -> "Signal";
      default ->
          isNotification(type) && isCommand(type - completionOf(0))
              ? nameOf(type - completionOf(0)) + "Completion"
              : "0x%04X".formatted(type);
    };
  }
}
