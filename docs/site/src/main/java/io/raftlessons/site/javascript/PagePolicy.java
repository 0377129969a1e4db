package io.raftlessons.site.javascript;

import java.util.Collection;
import java.util.regex.Pattern;
import org.teavm.extension.introspect.IntrospectClass;
import org.teavm.extension.spi.reflection.SimpleReflectionPolicy;
import org.teavm.extension.spi.resources.ResourcesPolicy;

/** Lists the resources and the reflective accesses, because TeaVM cannot find them in the code. */
public class PagePolicy extends SimpleReflectionPolicy implements ResourcesPolicy {
  /** The names of the methods that protobuf calls by reflection when it reads a field. */
  private static final Pattern FIELD_READERS =
      Pattern.compile(
          "valueOf|(get|has)\\w+(?<!Builder|BuilderList|ForType|^getDescriptor|SerializedSize|^hashCode)");

  @Override
  protected void setup() {
    // List as few methods as possible. For each one, TeaVM keeps a set of all types of the program.
    // All public methods of the messages would take 2.6 GB for lesson 4.
    selectClasses(type -> type.name().contains(".wire.") && !INTERFACE.test(type))
        .reflectableMethods(
            method -> PUBLIC.test(method) && FIELD_READERS.matcher(method.name()).matches());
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
