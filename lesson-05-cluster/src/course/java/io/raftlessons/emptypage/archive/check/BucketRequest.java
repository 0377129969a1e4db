package io.raftlessons.emptypage.archive.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * A request to the checker's bucket.
 *
 * @param name the name of the object, or the prefix of a list
 * @param condition the content that a replace expects, or the name after which a page begins
 * @param content the content to store; "" if the request stores none
 */
record BucketRequest(Method method, String name, String condition, String content) {
  enum Method {
    PUT("put"),
    PUT_IF_ABSENT("putIfAbsent"),
    REPLACE("replace"),
    DELETE("delete"),
    GET("get"),
    LIST("list");

    final String word;

    Method(String word) {
      this.word = word;
    }
  }

  /** The replies that have no value. */
  enum Reply {
    DONE,
    TIMEOUT,
    CRASH
  }

  boolean isWrite() {
    return method != Method.GET && method != Method.LIST;
  }

  boolean hasContent() {
    return isWrite() && method != Method.DELETE;
  }

  /** Returns whether two requests have the same method, and the same name apart from digits. */
  boolean resembles(BucketRequest other) {
    return method == other.method
        && name.replaceAll("[0-9]", "").equals(other.name.replaceAll("[0-9]", ""));
  }

  BucketRequest withContent(String other) {
    return new BucketRequest(method, name, condition, other);
  }

  /** Returns whether this request would give an object a content that it does not have yet. */
  boolean changesContent(SortedMap<String, String> objects) {
    return hasContent() && isAllowed(objects) && !content.equals(objects.get(name));
  }

  private boolean isAllowed(SortedMap<String, String> objects) {
    return switch (method) {
      case PUT_IF_ABSENT -> !objects.containsKey(name);
      case REPLACE -> condition.equals(objects.get(name));
      default -> true;
    };
  }

  /** Executes this request, and returns the result of its method, or {@link Reply#DONE}. */
  Object apply(SortedMap<String, String> objects, int pageSize) {
    return switch (method) {
      case GET -> Optional.ofNullable(objects.get(name));
      // Later pages are shorter, so that a short page is no sign of the end.
      case LIST -> page(objects, condition.isEmpty() ? pageSize : Math.max(2, pageSize - 1));
      case DELETE -> {
        objects.remove(name);
        yield Reply.DONE;
      }
      case PUT, PUT_IF_ABSENT, REPLACE -> {
        boolean isAllowed = isAllowed(objects);
        if (isAllowed) {
          objects.put(name, content);
        }
        yield method == Method.PUT ? Reply.DONE : Boolean.valueOf(isAllowed);
      }
    };
  }

  private List<String> page(SortedMap<String, String> objects, int size) {
    List<String> page = new ArrayList<>();
    for (String other : objects.keySet()) {
      if (other.compareTo(condition) > 0 && other.startsWith(name)) {
        page.add(other);
        if (page.size() == size) {
          break;
        }
      }
    }
    return page;
  }
}
