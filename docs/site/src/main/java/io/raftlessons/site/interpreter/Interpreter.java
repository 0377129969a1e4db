package io.raftlessons.site.interpreter;

import static org.objectweb.asm.Opcodes.ACC_ABSTRACT;
import static org.objectweb.asm.Opcodes.ACC_NATIVE;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.LineNumberNode;

/**
 * Runs the classes of a student. Each interpreter has its own copy of their static fields. A
 * student's object is an instance of its supertypes in the library, so compiled code uses it like
 * any other object. An exception that passes through the student's code has the student's frames as
 * its stack trace.
 *
 * <p>Only one thread at a time may use an interpreter and its objects.
 */
public final class Interpreter {
  private final Machine machine;
  private final Linker linker;

  private record Constructor(Code code, Type[] parameters) {}

  /** The constructors that {@link #create} has used, by class name and descriptor. */
  private final Map<List<String>, Constructor> constructors = new HashMap<>();

  /**
   * Loads class files without running any of their code.
   *
   * @param eachTurn runs before each backward jump, and may throw to end an endless loop
   */
  public Interpreter(Map<String, byte[]> classesByBinaryName, Runnable eachTurn) {
    Host host = Hosts.create();
    machine = new Machine(host, eachTurn);
    linker = new Linker(classesByBinaryName.values(), host, machine);
  }

  /** Returns the places that the browser cannot run, sorted by file and line. */
  public List<Problem> problems() {
    Set<Problem> found = new LinkedHashSet<>();
    for (StudentClass type : linker.studentClasses()) {
      try {
        type.hostClass();
      } catch (Unsupported unsupported) {
        found.add(problemOf(type, unsupported));
      }
      for (Code code : type.methods.values()) {
        if (code.has(ACC_NATIVE)) {
          found.add(problemOf(type, new Unsupported("the native method " + code.node.name)));
        } else if (!code.has(ACC_ABSTRACT)) {
          code.first();
          found.addAll(code.problems);
        }
      }
    }
    List<Problem> sorted = new ArrayList<>(found);
    sorted.sort(Comparator.comparing(Problem::file).thenComparingInt(Problem::line));
    return sorted;
  }

  /**
   * Returns a problem that concerns a whole class. The problem names the first line of code in the
   * class, because a class file does not record the line of the declaration.
   */
  private static Problem problemOf(StudentClass type, Unsupported unsupported) {
    int first = Integer.MAX_VALUE;
    for (Code code : type.methods.values()) {
      for (AbstractInsnNode node : code.node.instructions) {
        if (node instanceof LineNumberNode number && !code.has(ACC_SYNTHETIC)) {
          first = Math.min(first, number.line);
        }
      }
    }
    int line = first == Integer.MAX_VALUE ? 1 : first;
    return new Problem(type.file(), line, String.valueOf(unsupported.getMessage()));
  }

  public boolean has(String binaryName) {
    return find(binaryName) != null;
  }

  /**
   * Returns a new object of a student's class. An exception of the constructor passes unchanged.
   *
   * @param arguments the arguments, with each primitive value in its own wrapper class
   * @throws NoSuchMethodException if the class is missing or abstract, or lacks the constructor
   */
  public Object create(String binaryName, String constructorDescriptor, Object... arguments)
      throws NoSuchMethodException {
    List<String> key = List.of(binaryName, constructorDescriptor);
    Constructor constructor = constructors.get(key);
    if (constructor == null) {
      constructor = findConstructor(binaryName, constructorDescriptor);
      constructors.put(key, constructor);
    }
    StudentClass type = constructor.code().owner;
    type.initialize();
    Invocation call = new Invocation(machine, constructor.code());
    call.addRef(new StudentObject(type, type.instanceLayout));
    Type[] parameters = constructor.parameters();
    for (int i = 0; i < parameters.length; i++) {
      if (Slots.holdsInt(parameters[i])) {
        call.addInt(Slots.toInt(arguments[i]));
      } else if (parameters[i].getSize() == 2) {
        call.addWide(arguments[i]);
      } else {
        call.addRef(arguments[i]);
      }
    }
    return call.runForRef();
  }

  private Constructor findConstructor(String binaryName, String descriptor)
      throws NoSuchMethodException {
    StudentClass type = find(binaryName);
    Code code = type == null ? null : type.methods.get("<init>" + descriptor);
    if (code == null || (code.owner.node.access & ACC_ABSTRACT) != 0) {
      throw new NoSuchMethodException(binaryName + ".<init>" + descriptor);
    }
    return new Constructor(code, Type.getArgumentTypes(descriptor));
  }

  /**
   * Initializes all classes, and returns their static fields by names such as {@code
   * MyRaft$Role.LEADER}. Fields that the compiler has added are left out. A value may be null.
   *
   * @throws ExceptionInInitializerError if a static initializer throws an exception
   */
  public Map<String, Object> staticFields() {
    Map<String, Object> values = new TreeMap<>();
    for (StudentClass type : linker.studentClasses()) {
      String prefix = type.node.name.substring(type.node.name.lastIndexOf('/') + 1) + ".";
      for (FieldNode field : type.node.fields) {
        if ((field.access & (ACC_STATIC | ACC_SYNTHETIC)) == ACC_STATIC) {
          type.initialize();
          int slot = type.staticLayout.slot(field.name);
          values.put(
              prefix + field.name,
              Slots.read(Type.getType(field.desc), type.statics.ints, type.statics.refs, slot));
        }
      }
    }
    return values;
  }

  /** Runs a task whose stack traces leave out the student's frames that are running now. */
  public void runWithOwnStack(Runnable task) {
    machine.runWithOwnStack(task);
  }

  /** Returns the running frames of the student's code. The innermost frame comes first. */
  public StackTraceElement[] stack() {
    return machine.stack();
  }

  /** Returns how often compiled code has called the student's code, not counting nested calls. */
  public int entries() {
    return machine.entries;
  }

  private @Nullable StudentClass find(String binaryName) {
    return linker.studentClass(binaryName.replace('.', '/'));
  }
}
