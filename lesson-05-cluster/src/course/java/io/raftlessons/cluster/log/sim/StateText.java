package io.raftlessons.cluster.log.sim;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes the state of objects as text: equal states give equal texts. It reads all fields of the
 * classes in {@code cluster.log}, so no field can be forgotten. Thread-safe.
 */
final class StateText {
  private static final String OWN = "io.raftlessons.cluster.log.";

  private final List<Class<?>> ignored;
  private final ClassValue<List<Field>> fields =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          return fieldsOf(type);
        }
      };

  /**
   * @param ignored types of fields that are the same in all states, such as settings
   */
  StateText(List<Class<?>> ignored) {
    this.ignored = ignored;
  }

  void append(StringBuilder text, @Nullable Object value) {
    if (value == null) {
      text.append('-');
    } else if (value instanceof ByteString bytes) {
      text.append(bytes.toStringUtf8());
    } else if (value instanceof MessageLite message) {
      text.append(message.toByteString().toString(StandardCharsets.ISO_8859_1));
    } else if (value instanceof Collection<?> items) {
      text.append('[');
      items.forEach(item -> append(text, item));
      text.append(']');
    } else if (value instanceof Map<?, ?> map) {
      map.forEach(
          (key, item) -> {
            append(text, key);
            append(text, item);
          });
      text.append('}');
    } else if (value instanceof Optional<?> optional) {
      append(text, optional.orElse(null));
    } else if (value.getClass().getName().startsWith(OWN) && !(value instanceof Enum)) {
      appendFields(text, value);
    } else {
      text.append(value);
    }
    text.append(',');
  }

  private void appendFields(StringBuilder text, Object value) {
    for (Field field : fields.get(value.getClass())) {
      try {
        append(text, field.get(value));
      } catch (IllegalAccessException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  private List<Field> fieldsOf(Class<?> type) {
    List<Field> found = new ArrayList<>();
    for (Field field : type.getDeclaredFields()) {
      if (!Modifier.isStatic(field.getModifiers())
          && !field.isSynthetic()
          && ignored.stream().noneMatch(t -> t.isAssignableFrom(field.getType()))) {
        field.setAccessible(true);
        found.add(field);
      }
    }
    return found;
  }
}
