package io.raftlessons.site.bridge;

import io.raftlessons.site.bridge.Corrections.Before;
import io.raftlessons.site.bridge.Corrections.Replaces;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.BaseStream;
import java.util.stream.Collector;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.teavm.jso.JSBody;
import org.teavm.jso.JSObject;
import org.teavm.jso.impl.JSWrapper;

/** The {@link Corrections} for streams and collectors. */
final class StreamCorrections {
  private StreamCorrections() {}

  /** Throws on the second use of a stream. TeaVM would treat the stream as empty. */
  @Before(
      of = BaseStream.class,
      methods = "(?!close|onClose|sequential|unordered|isParallel|concat)\\w+")
  static void checkFirstUse(BaseStream<?, ?> stream) {
    if (markAsUsed(JSWrapper.directJavaToJs(stream))) {
      throw new IllegalStateException("stream has already been operated upon or closed");
    }
  }

  /** Marks a stream as used, and returns whether it was already marked. */
  @JSBody(
      params = "stream",
      script =
          "var used = stream.usedByStudent === true; stream.usedByStudent = true; return used;")
  private static native boolean markAsUsed(JSObject stream);

  // TeaVM's distinct() forgets the elements that it has seen when a later stage, such as skip(),
  // pauses the stream.

  @Replaces(Stream.class)
  static Stream<?> distinct(Stream<?> stream) {
    Set<Object> seen = new HashSet<>();
    return stream.filter(seen::add);
  }

  @Replaces(IntStream.class)
  static IntStream distinct(IntStream stream) {
    Set<Integer> seen = new HashSet<>();
    return stream.filter(seen::add);
  }

  @Replaces(LongStream.class)
  static LongStream distinct(LongStream stream) {
    Set<Long> seen = new HashSet<>();
    return stream.filter(seen::add);
  }

  // TeaVM casts the argument of skip() and limit() to an int, and may allocate an array whose
  // length is the limit.

  @Replaces(Stream.class)
  static Stream<?> skip(Stream<?> stream, long count) {
    return stream.skip(checked(count));
  }

  @Replaces(IntStream.class)
  static IntStream skip(IntStream stream, long count) {
    return stream.skip(checked(count));
  }

  @Replaces(LongStream.class)
  static LongStream skip(LongStream stream, long count) {
    return stream.skip(checked(count));
  }

  @Replaces(Stream.class)
  static Stream<?> limit(Stream<?> stream, long count) {
    return stream.limit(checked(count)).takeWhile(element -> true);
  }

  @Replaces(IntStream.class)
  static IntStream limit(IntStream stream, long count) {
    return stream.limit(checked(count)).takeWhile(element -> true);
  }

  @Replaces(LongStream.class)
  static LongStream limit(LongStream stream, long count) {
    return stream.limit(checked(count)).takeWhile(element -> true);
  }

  private static long checked(long count) {
    if (count < 0) {
      throw new IllegalArgumentException(Long.toString(count));
    }
    return Math.min(count, Integer.MAX_VALUE);
  }

  @Replaces(Collectors.class)
  static Collector<CharSequence, ?, String> joining(CharSequence delimiter) {
    return joining(delimiter, "", "");
  }

  /** Keeps the delimiter after an empty first part, which TeaVM drops. */
  @Replaces(Collectors.class)
  static Collector<CharSequence, ?, String> joining(
      CharSequence delimiter, CharSequence prefix, CharSequence suffix) {
    return Collectors.collectingAndThen(
        Collectors.<CharSequence>toList(),
        parts -> prefix + LanguageCorrections.join(delimiter, parts) + suffix);
  }

  @Replaces(Collectors.class)
  static Collector<Object, ?, Map<Object, Object>> toMap(
      Function<Object, Object> keys, Function<Object, Object> values) {
    return Collector.<Object, Map<Object, Object>>of(
        HashMap::new,
        (map, element) -> putNew(map, keys.apply(element), values.apply(element)),
        (map, more) -> {
          more.forEach((key, value) -> putNew(map, key, value));
          return map;
        });
  }

  private static void putNew(Map<Object, Object> map, Object key, Object value) {
    LanguageCorrections.checkNotNull(value);
    Object old = map.putIfAbsent(key, value);
    if (old != null) {
      throw new IllegalStateException(
          "Duplicate key " + key + " (attempted merging values " + old + " and " + value + ")");
    }
  }
}
