package io.raftlessons.course.trace;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Submit;
import java.lang.reflect.Field;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats messages for trace pages: their type, a short label, and all their fields. */
public final class MessageText {
  /**
   * Maximum number of entries that are listed. If a message has more entries, only the last ones
   * are listed, and the others are counted.
   */
  private static final int MAX_ENTRIES = 8;

  private MessageText() {}

  /** Returns the type of a message as the paper writes it, for example RequestVote. */
  static String type(Envelope message) {
    if (SegmentMessageText.covers(message)) {
      return SegmentMessageText.type(message);
    }
    StringBuilder type = new StringBuilder();
    for (String word : message.getBodyCase().name().split("_")) {
      type.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
    }
    return type.toString();
  }

  /** Returns whether a message is a heartbeat or the answer to a heartbeat. */
  static boolean isHeartbeat(Envelope message) {
    return switch (message.getBodyCase()) {
      case APPEND_ENTRIES -> message.getAppendEntries().getEntriesCount() == 0;
      case APPEND_ENTRIES_REPLY ->
          message.getAppendEntriesReply().getSuccess()
              && message.getAppendEntriesReply().getCount() == 0;
      case SEGMENT_MESSAGE ->
          message.getSegmentMessage().hasStore()
              && message.getSegmentMessage().getStore().getRecordsCount() == 0;
      default -> false;
    };
  }

  /** Returns the CSS class that determines how a message is drawn. */
  public static String style(Envelope message) {
    return switch (message.getBodyCase()) {
      case PRE_VOTE -> "pre";
      case PRE_VOTE_REPLY -> message.getPreVoteReply().getGranted() ? "pre" : "no";
      case REQUEST_VOTE -> "vote";
      case REQUEST_VOTE_REPLY -> message.getRequestVoteReply().getGranted() ? "yes" : "no";
      case APPEND_ENTRIES -> isHeartbeat(message) ? "hb" : "app";
      case APPEND_ENTRIES_REPLY -> {
        boolean success = message.getAppendEntriesReply().getSuccess();
        yield isHeartbeat(message) ? "hb" : success ? "ok" : "no";
      }
      case INSTALL_SNAPSHOT -> "snap";
      case INSTALL_SNAPSHOT_REPLY -> "ok";
      case SEGMENT_MESSAGE -> SegmentMessageText.style(message.getSegmentMessage());
      default -> "oth";
    };
  }

  /** Returns the label of a message in a diagram. */
  public static String label(Envelope message) {
    if (SegmentMessageText.covers(message)) {
      return SegmentMessageText.label(message);
    }
    String term = " t" + message.getTerm();
    return switch (message.getBodyCase()) {
      case PRE_VOTE -> "PreVote" + term;
      case PRE_VOTE_REPLY -> "PreVote " + yes(message.getPreVoteReply().getGranted()) + term;
      case REQUEST_VOTE -> "RequestVote" + term;
      case REQUEST_VOTE_REPLY -> "Vote " + yes(message.getRequestVoteReply().getGranted()) + term;
      case APPEND_ENTRIES -> append(message.getAppendEntries(), term);
      case APPEND_ENTRIES_REPLY -> reply(message.getAppendEntriesReply());
      case INSTALL_SNAPSHOT ->
          "Snapshot up to " + message.getInstallSnapshot().getMeta().getIndex() + term;
      case INSTALL_SNAPSHOT_REPLY ->
          (message.getInstallSnapshotReply().getInstalled()
                  ? "Snapshot installed"
                  : "Snapshot part ok")
              + term;
      case SUBMIT -> attempts(message.getSubmit()) + term;
      default -> type(message) + term;
    };
  }

  private static String attempts(Submit submit) {
    long first = submit.getFirstAttempt();
    return switch (submit.getCommandsCount()) {
      case 0 -> "Submit barrier " + first;
      case 1 -> "Submit " + first;
      default -> "Submit " + first + " to " + (first + submit.getCommandsCount() - 1);
    };
  }

  private static String yes(boolean granted) {
    return granted ? "yes" : "no";
  }

  private static String append(AppendEntries request, String term) {
    return request.getEntriesCount() == 0
        ? "Heartbeat" + term
        : "Append " + places(request.getEntriesList());
  }

  private static String reply(AppendEntriesReply reply) {
    return reply.getSuccess()
        ? "ok up to " + (reply.getPrevLogIndex() + reply.getCount())
        : "no entry " + reply.getPrevLogIndex();
  }

  /** Returns index and term of each entry, such as {@code 4:2 5:2}. */
  static String places(List<Entry> entries) {
    int first = Math.max(0, entries.size() - MAX_ENTRIES);
    return (first == 0 ? "" : first + " entries, ")
        + entries.subList(first, entries.size()).stream()
            .map(entry -> entry.getIndex() + ":" + entry.getTerm())
            .collect(Collectors.joining(" "));
  }

  /** Returns all fields of a message by name, including fields with their default value. */
  static Map<String, String> fields(Envelope message) {
    Map<String, String> fields = new LinkedHashMap<>();
    if (SegmentMessageText.covers(message)) {
      fields.put("message", SegmentMessageText.label(message));
      return fields;
    }
    fields.put("term", Long.toString(message.getTerm()));
    FieldDescriptor body =
        message.getOneofFieldDescriptor(Envelope.getDescriptor().getOneofs().get(0));
    if (body != null) {
      Message said = (Message) message.getField(body);
      for (FieldDescriptor field : said.getDescriptorForType().getFields()) {
        fields.put(field.getJsonName(), value(said.getField(field)));
      }
    }
    return fields;
  }

  /** Returns the name and the components of an effect, which can be any record. */
  static String effect(Object effect) {
    StringBuilder text = new StringBuilder(effect.getClass().getSimpleName());
    try {
      for (Field component : effect.getClass().getDeclaredFields()) {
        component.setAccessible(true);
        text.append(' ').append(component.getName());
        text.append('=').append(value(component.get(effect)));
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(effect.toString(), e);
    }
    return text.toString();
  }

  private static String value(Object value) {
    if (value instanceof List<?> list && (list.isEmpty() || list.get(0) instanceof Entry)) {
      return "[" + places(list.stream().map(Entry.class::cast).toList()) + "]";
    }
    if (value instanceof List<?> list && list.get(0) instanceof ByteString) {
      return list.stream().map(MessageText::value).toList().toString();
    }
    if (value instanceof ByteString bytes) {
      return bytes.size() + " bytes";
    }
    return value instanceof Message message
        ? message.toString().replaceAll("\\s+", " ").strip()
        : String.valueOf(value);
  }
}
