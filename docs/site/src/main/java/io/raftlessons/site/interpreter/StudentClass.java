package io.raftlessons.site.interpreter;

import static org.objectweb.asm.Opcodes.ACC_ABSTRACT;
import static org.objectweb.asm.Opcodes.ACC_ENUM;
import static org.objectweb.asm.Opcodes.ACC_INTERFACE;
import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_STATIC;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.InnerClassNode;
import org.objectweb.asm.tree.MethodNode;

/** A class or an interface of the student, with its ancestors, its methods and its fields. */
public final class StudentClass {
  final ClassNode node;
  final Machine machine;
  final Linker linker;

  /** The superclass, or null if it belongs to the library. */
  final @Nullable StudentClass parent;

  /** The nearest superclass that belongs to the library. */
  final String base;

  /** This class and those of its ancestors that the student wrote. Superclasses come first. */
  final Set<StudentClass> ancestors = new LinkedHashSet<>();

  /** The library's interfaces that the {@link #ancestors} directly implement or extend. */
  final Set<String> libraryInterfaces = new LinkedHashSet<>();

  /** The declared methods by key, which is the name and the descriptor. */
  final Map<String, Code> methods = new LinkedHashMap<>();

  final FieldLayout instanceLayout;
  final FieldLayout staticLayout = new FieldLayout();
  final StudentObject statics;

  /** Whether the static initializer has begun and has not failed. */
  boolean initialized;

  private boolean initializerFailed;
  private @Nullable Class<?> hostClass;
  private @Nullable Object emptyArray;
  private final Map<String, @Nullable Code> selectedByKey = new HashMap<>();

  /** The results of {@link #select} by selector. An entry is valid if {@link #known} marks it. */
  private Code[] selected = {};

  private boolean[] known = {};

  StudentClass(ClassNode node, Linker linker, Machine machine) {
    this.node = node;
    this.linker = linker;
    this.machine = machine;
    parent = linker.studentClass(node.superName);
    base = parent == null ? node.superName : parent.base;
    instanceLayout = parent == null ? new FieldLayout() : parent.instanceLayout.extend();
    ancestors.add(this);
    if (parent != null) {
      inherit(parent);
    }
    for (String name : node.interfaces) {
      StudentClass own = linker.studentClass(name);
      if (own == null) {
        libraryInterfaces.add(name);
      } else {
        inherit(own);
      }
    }
    for (MethodNode method : node.methods) {
      methods.put(method.name + method.desc, new Code(this, method));
    }
    for (FieldNode field : node.fields) {
      ((field.access & ACC_STATIC) == 0 ? instanceLayout : staticLayout).add(field);
    }
    statics = new StudentObject(this, staticLayout);
    setConstants();
  }

  private void inherit(StudentClass ancestor) {
    ancestors.addAll(ancestor.ancestors);
    libraryInterfaces.addAll(ancestor.libraryInterfaces);
  }

  private void setConstants() {
    for (FieldNode field : node.fields) {
      if (field.value != null && staticLayout.has(field.name)) {
        int slot = staticLayout.slot(field.name);
        if (field.value instanceof Integer number) {
          statics.ints[slot] = number;
        } else {
          statics.refs[slot] = field.value instanceof String text ? text.intern() : field.value;
        }
      }
    }
  }

  public String binaryName() {
    return node.name.replace('/', '.');
  }

  /** Returns the simple name of this class, which is empty for an anonymous class. */
  public String simpleName() {
    for (InnerClassNode inner : node.innerClasses) {
      if (inner.name.equals(node.name)) {
        return inner.innerName == null ? "" : inner.innerName;
      }
    }
    return node.name.substring(node.name.lastIndexOf('/') + 1);
  }

  public boolean isInterface() {
    return (node.access & ACC_INTERFACE) != 0;
  }

  /** Returns whether this class is an enum, and not the subclass for a constant with a body. */
  public boolean isEnum() {
    return (node.access & ACC_ENUM) != 0 && parent == null;
  }

  public Class<?> superclass() {
    return linker.classOf(node.superName);
  }

  public List<Class<?>> interfaces() {
    List<Class<?>> interfaces = new ArrayList<>();
    for (String name : node.interfaces) {
      interfaces.add(linker.classOf(name));
    }
    return interfaces;
  }

  /** Returns the result of {@code values()} of this enum. */
  public Object enumConstants() {
    initialize();
    Code values = Objects.requireNonNull(methods.get("values()[L" + node.name + ";"));
    return new Invocation(machine, values).runForRef();
  }

  /** Returns the {@link Class} that represents this student's class in compiled code. */
  public Class<?> hostClass() {
    if (hostClass == null) {
      hostClass = linker.define(this);
    }
    return hostClass;
  }

  /** Returns a shared empty array whose element type is this class. */
  public Object emptyArray() {
    if (emptyArray == null) {
      emptyArray = Array.newInstance(hostClass(), 0);
    }
    return emptyArray;
  }

  /** Returns the path of the source file below the source root. */
  String file() {
    return node.name.substring(0, node.name.lastIndexOf('/') + 1) + node.sourceFile;
  }

  /** Runs the static initializers unless they have begun (JVMS 5.5). */
  void initialize() {
    if (initialized) {
      return;
    }
    if (initializerFailed) {
      throw new NoClassDefFoundError("Could not initialize class " + binaryName());
    }
    initialized = true;
    try {
      if (parent != null) {
        parent.initialize();
      }
      if (!isInterface()) {
        initializeInterfaces(this);
      }
      Code initializer = methods.get("<clinit>()V");
      if (initializer != null) {
        new Invocation(machine, initializer).runForInt();
      }
    } catch (Throwable failure) {
      initialized = false;
      initializerFailed = true;
      throw failure instanceof Error error ? error : new ExceptionInInitializerError(failure);
    }
  }

  private void initializeInterfaces(StudentClass type) {
    for (String name : type.node.interfaces) {
      StudentClass own = linker.studentClass(name);
      if (own != null) {
        initializeInterfaces(own);
        if (own.hasDefaultMethod()) {
          own.initialize();
        }
      }
    }
  }

  private boolean hasDefaultMethod() {
    for (Code code : methods.values()) {
      if (!code.has(ACC_ABSTRACT | ACC_STATIC)) {
        return true;
      }
    }
    return false;
  }

  /** Returns a method that one of the {@link #ancestors} declares, or null. */
  @Nullable Code resolve(String key) {
    for (StudentClass ancestor : ancestors) {
      Code code = ancestor.methods.get(key);
      boolean inherited = code != null && !code.has(ACC_PRIVATE);
      if (ancestor == this ? code != null : inherited && !isStaticOfInterface(code)) {
        return code;
      }
    }
    return null;
  }

  private static boolean isStaticOfInterface(@Nullable Code code) {
    return code != null && code.has(ACC_STATIC) && code.owner.isInterface();
  }

  /** Returns the result of {@link #select(String)} from an array, to avoid hashing the key. */
  @SuppressWarnings("NullAway") // the array holds null for a method of the library
  @Nullable Code select(int selector, String key) {
    if (selector >= known.length) {
      known = Arrays.copyOf(known, selector + 1);
      selected = Arrays.copyOf(selected, selector + 1);
    }
    if (!known[selector]) {
      selected[selector] = select(key);
      known[selector] = true;
    }
    return selected[selector];
  }

  /**
   * Returns the method that a virtual call runs (JVMS 5.4.6), or null if this class inherits the
   * method from the library.
   */
  @Nullable Code select(String key) {
    Code code = selectedByKey.get(key);
    if (code == null && !selectedByKey.containsKey(key)) {
      code = search(key);
      selectedByKey.put(key, code);
    }
    return code;
  }

  /** Returns the number of the call for a method that this class inherits from the library. */
  int libraryMethod(String key) {
    int number = linker.find(node.name, key);
    if (number == Library.MISSING) {
      throw new Unsupported("the method " + key + " that " + simpleName() + " inherits");
    }
    return number;
  }

  private @Nullable Code search(String key) {
    Code best = null;
    for (StudentClass ancestor : ancestors) {
      Code code = ancestor.methods.get(key);
      if (code == null || code.has(ACC_PRIVATE | ACC_STATIC)) {
        continue;
      }
      if (!ancestor.isInterface()) {
        return code;
      }
      if (best == null || ancestor.ancestors.contains(best.owner)) {
        best = code;
      }
    }
    boolean usable = best != null && !best.has(ACC_ABSTRACT);
    return usable && !linker.library.superclassesDeclare(base, key) ? best : null;
  }
}
