package io.raftlessons.replication.keyvalue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TextMapTest {
  /** The order of these characters in UTF-8 differs from their order in a {@link String}. */
  private static final String[] CHARACTERS = {"\0", "a", "é", "\uFFFD", "😀"};

  @Test
  @Tag("slow")
  @Tag("release")
  void mapBehavesLikeATreeMapAndOldVersionsDoNotChange() {
    for (int seed = 0; seed < 100; seed++) {
      Random random = new Random(seed);
      TreeMap<String, String> model = new TreeMap<>();
      TextMap map = TextMap.EMPTY;
      List<TextMap> versions = new ArrayList<>();
      List<Map<String, String>> copies = new ArrayList<>();
      int range = 1 + random.nextInt(1_000);
      for (int i = 0; i < 4_000; i++) {
        String key = key(random.nextInt(range));
        // The map grows in the first half and shrinks in the second one.
        if (random.nextInt(10) < (i < 2_000 ? 8 : 2)) {
          map = map.with(key, key + i);
          model.put(key, key + i);
        } else {
          TextMap rest = map.without(key);
          assertThat(rest == map).isEqualTo(model.remove(key) == null);
          map = rest;
        }
        assertThat(map.get(key)).isEqualTo(model.get(key));
        if (i % 500 == 0) {
          versions.add(map);
          copies.add(new TreeMap<>(model));
        }
      }
      assertSame(map, model);
      for (int i = 0; i < versions.size(); i++) {
        assertSame(versions.get(i), copies.get(i));
      }
    }
  }

  private static String key(int number) {
    return CHARACTERS[number % 5] + CHARACTERS[number / 5 % 5] + number / 25;
  }

  private static void assertSame(TextMap map, Map<String, String> model) {
    List<TextMap.Entry> entries = new ArrayList<>();
    map.forEach(entries::add);
    assertEntries(map, model);
    assertEntries(TextMap.ofSorted(entries), model);
    assertThat(TextMap.ofSorted(entries).heapBytes()).isEqualTo(map.heapBytes());
  }

  private static void assertEntries(TextMap map, Map<String, String> model) {
    List<Map.Entry<String, String>> entries = new ArrayList<>();
    map.forEach(entry -> entries.add(Map.entry(entry.key(), entry.value())));
    assertThat(entries).isEqualTo(new ArrayList<>(model.entrySet()));
    assertThat(map.size()).isEqualTo(model.size());
    model.forEach((key, value) -> assertThat(map.get(key)).isEqualTo(value));
  }
}
