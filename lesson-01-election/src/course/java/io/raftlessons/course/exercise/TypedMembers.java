package io.raftlessons.course.exercise;

import static java.util.stream.Collectors.joining;

import io.raftlessons.course.TextFile;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Adds the types to the members that the contract of a method names. For example, {@code
 * history.votes(id)} becomes {@code boolean history.votes(String id)}. The types come from the
 * compiled classes, so they cannot become outdated.
 */
public final class TypedMembers {
  private static final Pattern CODE = Pattern.compile("\\{@(?:code|link) #?([^}]*)}");
  private static final Pattern PARAMETER = Pattern.compile("\\w+(?=\\)|, [\\w.]+[ <])");
  private static final String NEW = "new ";

  /** An expression of a contract, with the type of each argument in its text. */
  private record Typed(Type type, String text) {}

  private final Class<?> reference;

  /** The imports of the class that has the contract, and of the reference. */
  private final List<String> imports = new ArrayList<>();

  /** The types of the method's parameters, by their names. */
  private final Map<String, Type> parameters = new TreeMap<>();

  /** The pieces of code in the contract, in their order, without the method's parameters. */
  private final List<String> mentions;

  /** Reads the contract of a method whose lesson is on the class path. */
  public TypedMembers(ExerciseMethod method) throws IOException {
    StudentPart part = method.part();
    reference = load(part.solution()).orElseThrow();
    Stream.concat(
            TextFile.readLines(part.base()).stream(), TextFile.readLines(part.reference()).stream())
        .filter(line -> line.startsWith("import "))
        .forEach(line -> imports.add(line.replaceAll("^import |;$", "")));
    String contract = String.join("\n", method.contract()).replaceAll("\n *(\\* )? *", " ");
    String signature = contract.substring(contract.lastIndexOf('('));
    List<String> names = PARAMETER.matcher(signature).results().map(name -> name.group()).toList();
    Type[] types =
        method(reference, method.name(), names.size()).orElseThrow().getGenericParameterTypes();
    for (int i = 0; i < types.length; i++) {
      parameters.put(names.get(i), types[i]);
    }
    mentions =
        CODE.matcher(contract)
            .results()
            .map(code -> code.group(1))
            .filter(code -> !names.contains(code))
            .distinct()
            .toList();
  }

  /** Returns a line for each field, method and constructor that the contract names. */
  public List<String> declarations() {
    return mentions.stream().flatMap(code -> declaration(code).stream()).toList();
  }

  /** Returns the calls in the contract that fit no given method or constructor. */
  public List<String> unknownCalls() {
    return mentions.stream()
        .filter(code -> code.endsWith(")") && declaration(code).isEmpty())
        .toList();
  }

  private Optional<String> declaration(String code) {
    if (!code.startsWith(NEW)) {
      return member(code).map(member -> simpleName(member.type()) + " " + member.text());
    }
    return typeNamed(name(code.substring(NEW.length()))).stream()
        .flatMap(type -> Stream.of(type.getDeclaredConstructors()))
        .filter(
            constructor ->
                isGiven(constructor) && constructor.getParameterCount() == arguments(code).size())
        .findFirst()
        .map(constructor -> withTypes(code, constructor, constructor.getDeclaringClass()));
  }

  /** Resolves a field or a call, such as {@code copy.begin().getBase()}. */
  private Optional<Typed> member(String code) {
    int dot = code.lastIndexOf('.');
    if (dot < 0) {
      return memberOf(reference, code);
    }
    String receiver = code.substring(0, dot);
    return Optional.ofNullable(parameters.get(receiver))
        .or(() -> member(receiver).map(Typed::type))
        .or(() -> typeNamed(receiver))
        .flatMap(owner -> memberOf(owner, code.substring(dot + 1)))
        .map(member -> new Typed(member.type(), receiver + "." + member.text()));
  }

  private static Optional<Typed> memberOf(Type owner, String code) {
    if (!code.endsWith(")")) {
      return field(erasure(owner), code).map(field -> new Typed(field.getGenericType(), code));
    }
    return method(erasure(owner), name(code), arguments(code).size())
        .map(
            method ->
                new Typed(
                    actual(method.getGenericReturnType(), owner), withTypes(code, method, owner)));
  }

  private static String withTypes(String call, Executable target, Type owner) {
    Type[] types = target.getGenericParameterTypes();
    List<String> names = arguments(call);
    return IntStream.range(0, types.length)
        .mapToObj(i -> simpleName(actual(types[i], owner)) + " " + names.get(i))
        .collect(joining(", ", name(call) + "(", ")"));
  }

  private static String name(String call) {
    return call.replaceFirst("\\(.*", "");
  }

  private static List<String> arguments(String call) {
    String list = call.replaceAll("^[^(]*\\(?|\\)$", "");
    return list.isEmpty() ? List.of() : List.of(list.split(", ", -1));
  }

  private static Optional<Field> field(Class<?> owner, String name) {
    return withSupertypes(owner)
        .flatMap(type -> Stream.of(type.getDeclaredFields()))
        .filter(field -> isGiven(field) && field.getName().equals(name))
        .findFirst();
  }

  private static Optional<Method> method(Class<?> owner, String name, int parameterCount) {
    return withSupertypes(owner)
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .filter(method -> isGiven(method) && method.getName().equals(name))
        .filter(method -> method.getParameterCount() == parameterCount)
        .findFirst();
  }

  private static boolean isGiven(Member member) {
    return !member.isSynthetic() && !Modifier.isPrivate(member.getModifiers());
  }

  private static Stream<Class<?>> withSupertypes(Class<?> type) {
    Stream<Class<?>> parents =
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
    return Stream.concat(Stream.of(type), parents.flatMap(TypedMembers::withSupertypes));
  }

  /** Finds a type as the compiler does: among the nested types, the imports, and in the package. */
  private Optional<Class<?>> typeNamed(String name) {
    List<String> candidates = new ArrayList<>();
    withSupertypes(reference).forEach(outer -> candidates.add(outer.getName() + "." + name));
    imports.stream().filter(type -> type.endsWith("." + name)).forEach(candidates::add);
    candidates.add(reference.getPackageName() + "." + name);
    return candidates.stream().flatMap(candidate -> load(candidate).stream()).findFirst();
  }

  private static Optional<Class<?>> load(String canonicalName) {
    String binaryName = canonicalName.replaceAll("(\\p{Lu}\\w*)\\.", "$1\\$");
    return ReflectionSupport.tryToLoadClass(binaryName, TypedMembers.class.getClassLoader())
        .toOptional();
  }

  /** Replaces a type variable, such as the V of a map, with the owner's argument of that name. */
  private static Type actual(Type type, Type owner) {
    if (type instanceof TypeVariable<?> variable && owner instanceof ParameterizedType generic) {
      int index =
          Stream.of(erasure(owner).getTypeParameters())
              .map(TypeVariable::getName)
              .toList()
              .indexOf(variable.getName());
      return index < 0 ? type : generic.getActualTypeArguments()[index];
    }
    return type;
  }

  private static Class<?> erasure(Type type) {
    Type raw = type instanceof ParameterizedType generic ? generic.getRawType() : type;
    return raw instanceof Class<?> plain ? plain : Object.class;
  }

  private static String simpleName(Type type) {
    return type.getTypeName().replaceAll("\\b\\p{Ll}\\w*\\.", "").replace('$', '.');
  }
}
