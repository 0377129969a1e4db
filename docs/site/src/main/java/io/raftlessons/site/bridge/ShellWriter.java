package io.raftlessons.site.bridge;

import static org.objectweb.asm.Opcodes.*;

import io.raftlessons.site.interpreter.Invocation;
import io.raftlessons.site.interpreter.Shell;
import io.raftlessons.site.interpreter.Slots;
import io.raftlessons.site.interpreter.StudentObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.objectweb.asm.Label;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.tree.ClassNode;

/**
 * Writes {@link Shell}s. Each method of a shell runs the student's method if there is one, and else
 * the inherited one. Each constructor takes the {@link StudentObject} before its other arguments.
 */
final class ShellWriter {
  private static final Type FIELDS = Type.getType(StudentObject.class);
  private static final Type INVOCATION = Type.getType(Invocation.class);
  private static final Type SHELL = Type.getType(Shell.class);
  private static final Type OBJECT = Type.getType(Object.class);
  private static final String GETTER = "studentObject";

  private final CallTable table;

  /** The number of each method's key, which is the same in all shells. */
  private final Map<String, Integer> selectors = new HashMap<>();

  ShellWriter(CallTable table) {
    this.table = table;
  }

  /** Returns the descriptor of the shell's constructor that calls a base constructor. */
  static String constructorFor(String descriptor) {
    return "(" + FIELDS + descriptor.substring(1);
  }

  /**
   * Returns the bytecode of a shell that extends a class and implements some interfaces.
   *
   * @param parent a class of the library, or another shell
   */
  synchronized ClassNode write(String name, Class<?> parent, List<Class<?>> interfaces) {
    ClassNode shell = new ClassNode();
    shell.visit(V17, ACC_PUBLIC | ACC_SUPER, name, null, Type.getInternalName(parent), null);
    List<Class<?>> all = withSuperinterfaces(interfaces);
    all.forEach(each -> shell.interfaces.add(Type.getInternalName(each)));
    if (Shell.class.isAssignableFrom(parent)) {
      for (Constructor<?> constructor : parent.getConstructors()) {
        addConstructor(shell, Type.getConstructorDescriptor(constructor), false);
      }
    } else {
      addFields(shell);
      table.constructors(parent).forEach(descriptor -> addConstructor(shell, descriptor, true));
    }
    overridable(parent, all)
        .forEach(
            (key, method) -> {
              if (table.offers(parent, key) || all.stream().anyMatch(i -> table.offers(i, key))) {
                addMethod(shell, method, parent, all);
              }
            });
    return shell;
  }

  /** Returns the interfaces and their ancestors. An interface precedes its ancestors. */
  private static List<Class<?>> withSuperinterfaces(List<Class<?>> interfaces) {
    return interfaces.stream()
        .flatMap(each -> CallTable.withAncestors(each).stream())
        .filter(Class::isInterface)
        .distinct()
        .sorted(Comparator.comparingInt(each -> -CallTable.withAncestors(each).size()))
        .toList();
  }

  /**
   * Returns the methods that a new shell must override, by key. Methods that a parent shell already
   * overrides are left out.
   */
  static Map<String, Method> overridable(Class<?> parent, List<Class<?>> interfaces) {
    List<Method> candidates = new ArrayList<>();
    for (Class<?> type = parent; type != null; type = type.getSuperclass()) {
      candidates.addAll(List.of(type.getDeclaredMethods()));
    }
    candidates.addAll(List.of(parent.getMethods()));
    interfaces.forEach(each -> candidates.addAll(List.of(each.getMethods())));
    Map<String, Method> methods = new TreeMap<>();
    Set<String> seen = new HashSet<>();
    for (Method method : candidates) {
      int flags = method.getModifiers();
      Class<?> owner = method.getDeclaringClass();
      boolean hidden =
          Modifier.isPrivate(flags)
              || (owner.getName().startsWith("java.")
                  && (flags & (ACC_PUBLIC | ACC_PROTECTED)) == 0);
      if (!Modifier.isStatic(flags)
          && !hidden
          && seen.add(keyOf(method))
          && !Modifier.isFinal(flags)
          && !Shell.class.isAssignableFrom(owner)) {
        methods.put(keyOf(method), method);
      }
    }
    return methods;
  }

  private static String keyOf(Method method) {
    return method.getName() + Type.getMethodDescriptor(method);
  }

  private static void addFields(ClassNode shell) {
    shell.interfaces.add(SHELL.getInternalName());
    shell.visitField(ACC_PRIVATE, GETTER, FIELDS.getDescriptor(), null, null);
    GeneratorAdapter code = Bytecode.addMethod(shell, ACC_PUBLIC, GETTER, "()" + FIELDS);
    code.loadThis();
    code.getField(Type.getObjectType(shell.name), GETTER, FIELDS);
    code.returnValue();
    code.endMethod();
  }

  /**
   * Adds a constructor that passes its arguments to a constructor of the superclass.
   *
   * @param ownsFields whether the superclass belongs to the library
   */
  private static void addConstructor(ClassNode shell, String inherited, boolean ownsFields) {
    String descriptor = ownsFields ? constructorFor(inherited) : inherited;
    GeneratorAdapter code = Bytecode.addMethod(shell, ACC_PUBLIC, "<init>", descriptor);
    if (ownsFields) {
      // The field is set first, because the superclass's constructor may call a student's method.
      code.loadThis();
      code.loadArg(0);
      code.putField(Type.getObjectType(shell.name), GETTER, FIELDS);
    }
    code.loadThis();
    int count = Type.getArgumentCount(inherited);
    if (count > 0) {
      code.loadArgs(ownsFields ? 1 : 0, count);
    }
    code.visitMethodInsn(INVOKESPECIAL, shell.superName, "<init>", inherited, false);
    code.returnValue();
    code.endMethod();
  }

  private void addMethod(
      ClassNode shell, Method method, Class<?> parent, List<Class<?>> interfaces) {
    String key = keyOf(method);
    String descriptor = Type.getMethodDescriptor(method);
    GeneratorAdapter code = Bytecode.addMethod(shell, ACC_PUBLIC, method.getName(), descriptor);
    loadFields(code, shell);
    selectors.putIfAbsent(key, selectors.size());
    code.push(selectors.getOrDefault(key, 0));
    code.push(key);
    call(code, FIELDS, "begin", INVOCATION, Type.INT_TYPE, Type.getType(String.class));
    Label inherited = new Label();
    code.dup();
    code.ifNull(inherited);
    runStudentMethod(code);
    code.mark(inherited);
    code.pop();
    if (method.getDeclaringClass().isAssignableFrom(parent)
        && !Modifier.isAbstract(method.getModifiers())) {
      runInherited(code, shell.superName, method, false);
    } else {
      runDefault(code, method, interfaces);
      loadFields(code, shell);
      code.push(method.getDeclaringClass().getName());
      call(code, FIELDS, "lacks", Type.getType(RuntimeException.class), Type.getType(String.class));
      code.throwException();
    }
    code.endMethod();
  }

  private static void loadFields(GeneratorAdapter code, ClassNode shell) {
    code.loadThis();
    call(code, Type.getObjectType(shell.name), GETTER, FIELDS);
  }

  /** Passes the arguments to the {@link Invocation} on the stack, and returns its result. */
  private static void runStudentMethod(GeneratorAdapter code) {
    code.loadThis();
    call(code, INVOCATION, "addRef", INVOCATION, OBJECT);
    Type[] parameters = code.getArgumentTypes();
    for (int i = 0; i < parameters.length; i++) {
      code.loadArg(i);
      if (Slots.holdsInt(parameters[i])) {
        call(code, INVOCATION, "addInt", INVOCATION, Type.INT_TYPE);
      } else {
        code.valueOf(parameters[i]);
        call(
            code,
            INVOCATION,
            parameters[i].getSize() == 2 ? "addWide" : "addRef",
            INVOCATION,
            OBJECT);
      }
    }
    Type result = code.getReturnType();
    if (Slots.holdsInt(result)) {
      call(code, INVOCATION, "runForInt", Type.INT_TYPE);
    } else if (result.getSort() == Type.VOID) {
      call(code, INVOCATION, "runForInt", Type.INT_TYPE);
      code.pop();
    } else {
      call(code, INVOCATION, "runForRef", OBJECT);
      Bytecode.fromRef(code, result);
    }
    code.returnValue();
  }

  /**
   * Emits code that runs a default method. The code uses the first interface that the object
   * implements and that has a default for the method.
   */
  private static void runDefault(GeneratorAdapter code, Method method, List<Class<?>> interfaces) {
    for (Class<?> type : interfaces) {
      if (Arrays.stream(type.getDeclaredMethods())
          .anyMatch(each -> each.isDefault() && keyOf(each).equals(keyOf(method)))) {
        Label other = new Label();
        code.loadThis();
        code.instanceOf(Type.getType(type));
        code.ifZCmp(GeneratorAdapter.EQ, other);
        runInherited(code, Type.getInternalName(type), method, true);
        code.mark(other);
      }
    }
  }

  private static void runInherited(
      GeneratorAdapter code, String owner, Method method, boolean ofInterface) {
    code.loadThis();
    code.loadArgs();
    code.visitMethodInsn(
        INVOKESPECIAL, owner, method.getName(), Type.getMethodDescriptor(method), ofInterface);
    code.returnValue();
  }

  private static void call(
      GeneratorAdapter code, Type owner, String name, Type result, Type... parameters) {
    String descriptor = Type.getMethodDescriptor(result, parameters);
    code.visitMethodInsn(INVOKEVIRTUAL, owner.getInternalName(), name, descriptor, false);
  }
}
