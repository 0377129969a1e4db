package io.raftlessons.site.compiler;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.eclipse.jdt.internal.compiler.util.Messages;
import org.teavm.extension.spi.reflection.SimpleReflectionPolicy;
import org.teavm.extension.spi.resources.ResourcesPolicy;

/** Names the resources of ecj, and the fields that it sets by reflection. */
public final class CompilerPolicy extends SimpleReflectionPolicy implements ResourcesPolicy {
  private static final int PARSER_TABLES = 24;

  @Override
  protected void setup() {
    selectClass(Messages.class.getName()).reflectablePublicFields();
  }

  @Override
  public String[] supplyResources(Collection<? extends String> classes) {
    List<String> names =
        new ArrayList<>(
            List.of(
                "messages.properties",
                "problem/messages.properties",
                "parser/readableNames.props"));
    for (int i = 1; i <= PARSER_TABLES; i++) {
      names.add("parser/parser" + i + ".rsc");
    }
    // These tables say which characters an identifier of Java 25 may contain.
    for (int plane = 0; plane <= 3; plane++) {
      names.add("parser/unicode16/start" + plane + ".rsc");
      names.add("parser/unicode16/part" + plane + ".rsc");
    }
    names.add("parser/unicode16/part14.rsc");
    return names.stream()
        .map(name -> "org/eclipse/jdt/internal/compiler/" + name)
        .toArray(String[]::new);
  }
}
