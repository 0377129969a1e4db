package io.raftlessons.site.lesson;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import org.assertj.core.groups.Tuple;
import org.assertj.core.presentation.PredicateDescription;
import org.assertj.core.presentation.StandardRepresentation;
import org.jspecify.annotations.Nullable;

/**
 * Lets AssertJ print the kinds of values that the graded tests compare. AssertJ's own method asks
 * for dozens of further types, many of which TeaVM lacks.
 */
public final class AssertedValues extends StandardRepresentation {
  @Override
  public @Nullable String toStringOf(@Nullable Object value) {
    if (value == null) {
      return null;
    } else if (value.getClass().getName().endsWith("UnquotedString")) {
      return value.toString();
    } else if (value instanceof CharSequence text) {
      return toStringOf(text);
    } else if (value instanceof Character character) {
      return toStringOf(character);
    } else if (value instanceof Number number) {
      return toStringOf(number);
    } else if (value instanceof Class<?> type) {
      return type.getName().replace('$', '.');
    } else if (value instanceof Duration) {
      return value.toString().substring("PT".length());
    } else if (value instanceof PredicateDescription predicate) {
      return toStringOf(predicate);
    } else if (value.getClass().isArray()) {
      return formatArray(value);
    } else if (value instanceof Collection<?> elements) {
      return smartFormat(elements);
    } else if (value instanceof Map<?, ?> map) {
      return toStringOf(map);
    } else if (value instanceof Map.Entry<?, ?> entry) {
      return toStringOf(entry);
    } else if (value instanceof Tuple tuple) {
      return toStringOf(tuple);
    }
    return value.toString();
  }
}
