package io.raftlessons.emptypage.archive;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A small part of S3: objects of text under names. A name has 1 to 100 letters, digits or the signs
 * {@code / . - _}. Each request is atomic, and sees all requests that have taken effect.
 *
 * <p>An {@link IOException} is a timeout: the request has no effect, has taken effect, or takes
 * effect later. An outage can last for any time.
 *
 * <p>A write can store damaged content and report success, but writing the same content again never
 * damages an object. An object can also rot: its content is damaged long after the write. Damage
 * can be any change of the content, but always changes its {@link String#hashCode}, and never a
 * name.
 */
public interface Bucket {
  /** Returns how many characters an object may have. The number is at least 200, and constant. */
  int maxLength();

  /** Creates or replaces an object. */
  void put(String name, String content) throws IOException;

  /** Creates an object. Returns false instead if an object has this name. */
  boolean putIfAbsent(String name, String content) throws IOException;

  /** Replaces an object if it has the expected content. Returns false otherwise. */
  boolean replace(String name, String expected, String content) throws IOException;

  /** Returns the content of an object; empty if no object has this name. */
  Optional<String> get(String name) throws IOException;

  /**
   * Returns one page: the first few names that begin with a prefix and come after a name, sorted as
   * text. A short page need not be the last: only an empty page shows that no further name exists.
   * A list of several pages is not atomic, because other servers can write between two pages.
   *
   * @param after the last name of the page before, or "" for the first page
   */
  List<String> list(String prefix, String after) throws IOException;

  /** Deletes an object, if it exists. */
  void delete(String name) throws IOException;
}
