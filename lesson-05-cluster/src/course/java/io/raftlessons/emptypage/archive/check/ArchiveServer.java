package io.raftlessons.emptypage.archive.check;

import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.archive.Archive.Snapshot;
import io.raftlessons.emptypage.archive.Bucket;
import io.raftlessons.emptypage.archive.check.BucketRequest.Method;
import io.raftlessons.emptypage.archive.check.BucketRequest.Reply;
import io.raftlessons.emptypage.check.CallGuard;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the student's archive of one server, and checks the arguments of its requests. */
final class ArchiveServer implements Bucket {
  /** The limit on the requests of one operation. It is below that of {@link CallGuard}. */
  private static final int MAX_REQUESTS = 1_500;

  private static final int MAX_NAME_LENGTH = 100;

  /**
   * The end of an operation.
   *
   * @param restored the result of a restore that has returned; otherwise empty
   * @param failure the text of the {@link IOException}, or "crash"; null after a normal return
   */
  record Outcome(Optional<Snapshot> restored, @Nullable String failure, boolean hasCrashed) {
    static final Outcome CRASHED = new Outcome(Optional.empty(), "crash", true);

    boolean hasReturned() {
      return failure == null;
    }
  }

  /** Ends an operation. This is an {@link Error}, because the student's code catches exceptions. */
  private static final class Crash extends Error {
    private static final long serialVersionUID = 1;

    Crash() {
      super("the server has crashed", null, false, false);
    }
  }

  private interface Operation {
    Optional<Snapshot> run(Archive archive) throws IOException;
  }

  final String name;
  private final Function<Bucket, Archive> constructor;
  private final CallGuard guard;
  private final int maxLength;
  private final Function<BucketRequest, Object> bucket;

  /** The student's object; null before the first operation, and after a crash. */
  private @Nullable Archive archive;

  private Outcome outcome = Outcome.CRASHED;
  private Object reply = Reply.DONE;
  private int requests;

  /** Creates a server whose requests go to {@code bucket}, which returns their replies. */
  ArchiveServer(
      Implementation implementation,
      String name,
      int maxLength,
      Function<BucketRequest, Object> bucket) {
    this.name = name;
    this.maxLength = maxLength;
    this.bucket = bucket;
    constructor = implementation.archive().orElseThrow();
    guard = new CallGuard(implementation, name);
  }

  Outcome publish(Snapshot snapshot) {
    return run(
        student -> {
          student.publish(snapshot);
          return Optional.empty();
        });
  }

  Outcome restore() {
    return run(Archive::restore);
  }

  private Outcome run(Operation operation) {
    requests = 0;
    reply = Reply.DONE;
    guard.call(() -> outcome = outcomeOf(operation));
    // The student's code may have caught the crash, and returned as if nothing had happened.
    if (reply == Reply.CRASH) {
      archive = null;
      return Outcome.CRASHED;
    }
    return outcome;
  }

  private Outcome outcomeOf(Operation operation) {
    try {
      archive = archive == null ? constructor.apply(this) : archive;
      Optional<Snapshot> result = operation.run(archive);
      if (result == null) {
        throw Rule.NO_EXCEPTION.broken("%s returns null. Return Optional.empty() instead.", name);
      }
      return new Outcome(result, null, false);
    } catch (IOException e) {
      return new Outcome(Optional.empty(), e.toString(), false);
    } catch (Crash | RuntimeException e) {
      if (reply != Reply.CRASH) {
        throw e;
      }
      return Outcome.CRASHED;
    }
  }

  @Override
  public int maxLength() {
    return maxLength;
  }

  @Override
  public void put(String object, String content) throws IOException {
    send(new BucketRequest(Method.PUT, object, "", content));
  }

  @Override
  public boolean putIfAbsent(String object, String content) throws IOException {
    return (Boolean) send(new BucketRequest(Method.PUT_IF_ABSENT, object, "", content));
  }

  @Override
  public boolean replace(String object, String expected, String content) throws IOException {
    return (Boolean) send(new BucketRequest(Method.REPLACE, object, expected, content));
  }

  @Override
  @SuppressWarnings("unchecked") // BucketRequest.apply returns the result type of the method.
  public Optional<String> get(String object) throws IOException {
    return (Optional<String>) send(new BucketRequest(Method.GET, object, "", ""));
  }

  @Override
  @SuppressWarnings("unchecked") // BucketRequest.apply returns the result type of the method.
  public List<String> list(String prefix, String after) throws IOException {
    return (List<String>) send(new BucketRequest(Method.LIST, prefix, after, ""));
  }

  @Override
  public void delete(String object) throws IOException {
    send(new BucketRequest(Method.DELETE, object, "", ""));
  }

  private Object send(BucketRequest request) throws IOException {
    if (reply != Reply.CRASH) {
      guard.effect(
          () -> {
            check(request);
            reply = bucket.apply(request);
          });
    }
    if (reply == Reply.CRASH) {
      throw new Crash();
    } else if (reply == Reply.TIMEOUT) {
      throw new IOException("timeout");
    }
    return reply;
  }

  private void check(BucketRequest request) {
    String method = request.method().word;
    if (++requests > MAX_REQUESTS) {
      throw Rule.CALLS_RETURN.broken(
          "%s sends more than %s requests in one call. %s",
          name, MAX_REQUESTS, adviceOnLoop(request));
    }
    if (request.name() == null || request.condition() == null || request.content() == null) {
      throw Rule.VALID_REQUESTS.broken("%s passes null to %s.", name, method);
    }
    // A name in a damaged manifest can be anything, and a get of such a name finds no object.
    if (request.hasContent() && !isName(request.name())) {
      throw Rule.VALID_REQUESTS.broken(
          "%s passes the name \"%s\" to %s. A name has 1 to %s letters, digits or the signs / . - _",
          name, request.name(), method, MAX_NAME_LENGTH);
    }
    if (request.content().length() > maxLength) {
      throw Rule.VALID_REQUESTS.broken(
          "%s passes %s characters to %s for the object %s, but maxLength() is %s.",
          name, request.content().length(), method, request.name(), maxLength);
    }
  }

  private String adviceOnLoop(BucketRequest request) {
    if (reply == Reply.TIMEOUT) {
      return "An outage can last for any time. Limit the retries, and then throw the exception.";
    }
    return request.method() == Method.LIST
        ? "Pass the last name of a page to the next list, and stop at an empty page."
        : "Limit each loop that repeats a request: an object can stay damaged or missing.";
  }

  private static boolean isName(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean isLetter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
      if (!isLetter && (c < '0' || c > '9') && "/.-_".indexOf(c) < 0) {
        return false;
      }
    }
    return !text.isEmpty() && text.length() <= MAX_NAME_LENGTH;
  }
}
