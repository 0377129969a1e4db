package io.raftlessons.page;

import java.util.Collection;
import org.teavm.extension.introspect.IntrospectClass;
import org.teavm.extension.spi.reflection.SimpleReflectionPolicy;
import org.teavm.extension.spi.resources.ResourcesPolicy;

/** Lists the resources and the reflective accesses, because TeaVM cannot find them in the code. */
public class PagePolicy extends SimpleReflectionPolicy implements ResourcesPolicy {
  @Override
  protected void setup() {
    // protobuf calls the getters of messages.
    selectClasses(type -> type.name().contains(".wire.")).reflectablePublicMethods();
    // MessageText lists the components of effects.
    selectClasses(IntrospectClass::isRecord).reflectableFields(field -> true);
  }

  @Override
  public String[] supplyResources(Collection<? extends String> classes) {
    return new String[] {
      "io/raftlessons/course/rules.txt", "io/raftlessons/course/play/broken-rules.txt"
    };
  }
}
