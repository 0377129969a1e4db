package io.raftlessons.substitutes.org.eclipse.jdt.internal.compiler.util;

import io.raftlessons.site.compiler.MessageFiles;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.Properties;
import org.eclipse.jdt.internal.compiler.util.Messages;

/** Sets the fields of {@link Messages} without a class loader. */
final class MessagesMethods {
  private MessagesMethods() {}

  public static void initializeMessages(String bundle, Class<?> type)
      throws IOException, IllegalAccessException {
    Properties texts = MessageFiles.read("messages.properties");
    for (Field field : Messages.class.getFields()) {
      // The file lacks the text of markdown_comments, and ecj fails if a field stays null.
      field.set(null, texts.getProperty(field.getName(), field.getName()));
    }
  }
}
