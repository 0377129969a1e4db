package io.raftlessons.cluster.http;

import java.util.Map;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Builds the JSON body of every error answer: {@code {"code","message","source"}}. */
public final class ErrorJson {
  /** The message of a health check that fails because the node has no contact with a majority. */
  public static final String NO_LEADER =
      "this node knows no leader, so the cluster may have no quorum. 'cluster doctor' says what to do";

  private ErrorJson() {}

  /**
   * @param code the HTTP status
   * @param message text for users: what was wrong, and what is known about the outcome
   * @param source the component that failed
   */
  public static String of(int code, String message, String source) {
    return of(code, message, source, Map.of());
  }

  /**
   * As {@link #of(int, String, String)}, with a member {@code metadata} unless that is empty.
   *
   * @param metadata facts for programs by name, such as those that a handler has added to its
   *     terminal error
   */
  public static String of(int code, String message, String source, Map<String, String> metadata) {
    ObjectNode json =
        JsonMapper.shared()
            .createObjectNode()
            .put("code", code)
            .put("message", message)
            .put("source", source);
    if (!metadata.isEmpty()) {
      metadata.forEach(json.putObject("metadata")::put);
    }
    return json.toString();
  }
}
