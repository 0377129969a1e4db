package io.raftlessons.site.bridge;

import static org.objectweb.asm.Opcodes.ACC_FINAL;
import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_STATIC;

import io.raftlessons.site.api.StudentApi;
import io.raftlessons.site.api.StudentApi.Member;
import io.raftlessons.site.bridge.Call.Kind;
import io.raftlessons.site.interpreter.Library;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.objectweb.asm.Type;

/** Numbers the calls of a {@link StudentApi}, and writes the table that {@link Library} reads. */
final class CallTable {
  /**
   * The classes whose subclasses may implement any offered interface. Their shells have the methods
   * of all offered interfaces. The student's class decides which of these interfaces each of its
   * objects implements.
   */
  private static final Set<Class<?>> OPEN_TO_INTERFACES =
      Set.of(Object.class, Record.class, Enum.class);

  private final StudentApi api;
  private final Map<String, List<Member>> membersByOwner;

  /** The instance methods that a student may call, each in the form {@code owner.key}. */
  private final Set<String> virtualMethods = new HashSet<>();

  private final List<Call> calls = new ArrayList<>();
  private final StringBuilder text = new StringBuilder();

  CallTable(StudentApi api) {
    this.api = api;
    membersByOwner = api.members().stream().collect(Collectors.groupingBy(Member::owner));
    for (Member member : api.members()) {
      if (member.descriptor().startsWith("(") && kindOfMethod(member) == Kind.VIRTUAL) {
        virtualMethods.add(member.owner() + "." + member.name() + member.descriptor());
      }
    }
    Map<String, Class<?>> classes = new TreeMap<>();
    for (String name : api.classes()) {
      withAncestors(load(name)).forEach(type -> classes.put(Type.getInternalName(type), type));
    }
    classes.forEach(this::describe);
  }

  /** Returns the calls in the order of their numbers. */
  List<Call> calls() {
    return calls;
  }

  String text() {
    return text.toString();
  }

  /** Returns the classes that a student may extend. */
  List<Class<?>> bases() {
    return parents().stream().filter(type -> !type.isInterface()).toList();
  }

  /** Returns the interfaces that a student's subclass of {@code base} may implement. */
  List<Class<?>> interfacesFor(Class<?> base) {
    return parents().stream()
        .filter(Class::isInterface)
        .filter(type -> OPEN_TO_INTERFACES.contains(base) || type.getMethods().length == 0)
        .toList();
  }

  /** Returns the descriptors of the offered constructors of a class. */
  List<String> constructors(Class<?> type) {
    return membersOf(Type.getInternalName(type)).stream()
        .filter(member -> member.name().equals("<init>"))
        .map(Member::descriptor)
        .toList();
  }

  /** Returns whether a class or one of its ancestors offers an instance method. */
  boolean offers(Class<?> type, String key) {
    return withAncestors(type).stream()
        .anyMatch(each -> virtualMethods.contains(Type.getInternalName(each) + "." + key));
  }

  private List<Class<?>> parents() {
    return api.parents().stream().sorted().<Class<?>>map(CallTable::load).toList();
  }

  private List<Member> membersOf(String owner) {
    return membersByOwner.getOrDefault(owner, List.of());
  }

  private void describe(String name, Class<?> type) {
    line(Library.CLASS, name);
    parentsOf(type).forEach(parent -> line(Library.PARENT, Type.getInternalName(parent)));
    if (api.classes().contains(name)) {
      add(new Call(Kind.LITERAL, name, "", ""));
    }
    membersOf(name).forEach(member -> addCalls(type, member));
    if (!api.parents().contains(name)) {
      return;
    }
    if (!type.isInterface()) {
      constructors(type).forEach(each -> add(new Call(Kind.SHELL, name, "<init>", each)));
      interfacesFor(type).forEach(each -> line(Library.INTERFACE, Type.getInternalName(each)));
    }
    for (String key : ShellWriter.overridable(type, List.of()).keySet()) {
      // The library never calls clone or finalize, so a student may override them.
      if (!offers(type, key) && !key.startsWith("clone()") && !key.equals("finalize()V")) {
        line(Library.NOT_FORWARDED, key);
      }
    }
  }

  private void addCalls(Class<?> type, Member member) {
    if (!member.descriptor().startsWith("(")) {
      boolean isStatic = (member.access() & ACC_STATIC) != 0;
      add(isStatic ? Kind.GET_STATIC : Kind.GET, member);
      if ((member.access() & ACC_FINAL) == 0) {
        add(isStatic ? Kind.PUT_STATIC : Kind.PUT, member);
      }
      return;
    }
    Kind kind = kindOfMethod(member);
    boolean ofJdk = member.owner().startsWith("java/");
    String key = member.name() + member.descriptor();
    boolean needless =
        switch (kind) {
          case CONSTRUCTOR ->
              Modifier.isAbstract(type.getModifiers()) || (ofJdk && !isPublic(member));
          // An override needs no entry, because a virtual call of the overridden method reaches it.
          // Omitting the overrides halves the generated code.
          // The methods of a final class keep their entries, because a direct call is faster.
          case VIRTUAL ->
              ofJdk
                  && !Modifier.isFinal(type.getModifiers())
                  && parentsOf(type).stream().anyMatch(each -> offers(each, key));
          default -> false;
        };
    if (!needless) {
      add(kind, member);
    }
  }

  private static boolean isPublic(Member member) {
    return (member.access() & ACC_PUBLIC) != 0;
  }

  private static Kind kindOfMethod(Member member) {
    if (member.name().equals("<init>")) {
      return Kind.CONSTRUCTOR;
    }
    return (member.access() & ACC_STATIC) == 0 ? Kind.VIRTUAL : Kind.STATIC;
  }

  private void add(Kind kind, Member member) {
    add(new Call(kind, member.owner(), member.name(), member.descriptor()));
  }

  private void add(Call call) {
    calls.add(call);
    line(Library.CALL, call.key());
  }

  private void line(char kind, String content) {
    text.append(kind).append(content).append('\n');
  }

  /** Returns the superclass, which is {@code Object} for an interface, and the interfaces. */
  private static List<Class<?>> parentsOf(Class<?> type) {
    List<Class<?>> parents = new ArrayList<>(List.of(type.getInterfaces()));
    if (type != Object.class) {
      parents.add(0, type.isInterface() ? Object.class : type.getSuperclass());
    }
    return parents;
  }

  static Set<Class<?>> withAncestors(Class<?> type) {
    Set<Class<?>> all = new LinkedHashSet<>(List.of(type));
    parentsOf(type).forEach(parent -> all.addAll(withAncestors(parent)));
    return all;
  }

  static Class<?> load(String internalName) {
    try {
      return Class.forName(internalName.replace('/', '.'), false, CallTable.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException("the offered class " + internalName + " does not exist", e);
    }
  }
}
