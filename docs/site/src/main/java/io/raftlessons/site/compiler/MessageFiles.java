package io.raftlessons.site.compiler;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import org.eclipse.jdt.internal.compiler.Compiler;

/** Reads the English messages of ecj for the substitutes, which have no resource bundles. */
public final class MessageFiles {
  private MessageFiles() {}

  /** Returns the content of a file, whose name is relative to the package of ecj's compiler. */
  public static Properties read(String name) throws IOException {
    try (InputStream file =
        Compiler.class.getResourceAsStream("/org/eclipse/jdt/internal/compiler/" + name)) {
      Properties texts = new Properties();
      texts.load(file);
      return texts;
    }
  }
}
