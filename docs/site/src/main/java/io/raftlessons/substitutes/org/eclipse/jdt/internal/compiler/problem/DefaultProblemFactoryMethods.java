package io.raftlessons.substitutes.org.eclipse.jdt.internal.compiler.problem;

import io.raftlessons.site.compiler.MessageFiles;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import org.eclipse.jdt.internal.compiler.util.HashtableOfInt;

/** Loads the texts of the errors without a resource bundle. */
final class DefaultProblemFactoryMethods {
  private DefaultProblemFactoryMethods() {}

  public static HashtableOfInt loadMessageTemplates(Locale locale) throws IOException {
    HashtableOfInt templates = new HashtableOfInt(1500);
    for (Map.Entry<Object, Object> text :
        MessageFiles.read("problem/messages.properties").entrySet()) {
      // The table cannot have the key 0, so ecj adds 1 to the number of a message.
      templates.put(Integer.parseInt(text.getKey().toString()) + 1, text.getValue());
    }
    return templates;
  }
}
