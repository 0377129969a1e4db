package io.raftlessons.site.interpreter;

import static org.objectweb.asm.Opcodes.*;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.IntInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MultiANewArrayInsnNode;
import org.objectweb.asm.tree.TypeInsnNode;

/**
 * Resolves the classes and members that instructions name. Each of them belongs either to the
 * student's code or to the library.
 */
final class Linker {
  final Library library;
  private final Host host;
  private final Machine machine;

  /** The student's classes and those of their lambdas, by internal name. */
  private final Map<String, ClassNode> nodes = new TreeMap<>();

  private final Map<String, StudentClass> loaded = new HashMap<>();

  Linker(Iterable<byte[]> classFiles, Host host, Machine machine) {
    this.host = host;
    this.machine = machine;
    library = host.library();
    for (byte[] classFile : classFiles) {
      ClassNode node = new ClassNode();
      new ClassReader(classFile).accept(node, ClassReader.SKIP_FRAMES);
      nodes.put(node.name, node);
      for (ClassNode helper : DynamicCalls.replaceIn(node)) {
        nodes.put(helper.name, helper);
      }
    }
  }

  List<StudentClass> studentClasses() {
    List<StudentClass> all = new ArrayList<>();
    for (String name : nodes.keySet()) {
      StudentClass type = studentClass(name);
      if (type != null) {
        all.add(type);
      }
    }
    return all;
  }

  /** Returns the class with an internal name, or null if it is not the student's. */
  @Nullable StudentClass studentClass(String name) {
    StudentClass type = loaded.get(name);
    if (type == null) {
      ClassNode node = nodes.get(name);
      if (node != null) {
        type = new StudentClass(node, this, machine);
        loaded.put(name, type);
      }
    }
    return type;
  }

  /**
   * Returns the class that stands for a student's class in compiled code.
   *
   * @throws Unsupported if no {@link Shell} has the supertypes of the class
   */
  Class<?> define(StudentClass type) {
    List<String> parents = new ArrayList<>(type.libraryInterfaces);
    for (String name : parents) {
      if (!library.combines(type.base, name)) {
        String subclass =
            type.base.equals("java/lang/Object") ? "" : "extends " + shortName(type.base) + " and ";
        throw new Unsupported("a class that " + subclass + "implements " + shortName(name));
      }
    }
    parents.add(type.base);
    for (String parent : parents) {
      for (StudentClass ancestor : type.ancestors) {
        for (Map.Entry<String, Code> method : ancestor.methods.entrySet()) {
          if (library.ignoresOverride(parent, method.getKey())) {
            throw new Unsupported(
                "a class that overrides " + shortName(parent) + "." + method.getValue().node.name);
          }
        }
      }
    }
    return host.define(type);
  }

  /** Returns the class or the array type with an internal name. */
  Class<?> classOf(String name) {
    return classOf(Type.getObjectType(name));
  }

  private Class<?> classOf(Type type) {
    return switch (type.getSort()) {
      case Type.BOOLEAN -> boolean.class;
      case Type.CHAR -> char.class;
      case Type.BYTE -> byte.class;
      case Type.SHORT -> short.class;
      case Type.INT -> int.class;
      case Type.FLOAT -> float.class;
      case Type.LONG -> long.class;
      case Type.DOUBLE -> double.class;
      case Type.ARRAY -> arrayOf(classOf(Type.getType(type.getDescriptor().substring(1))));
      default -> namedClass(type.getInternalName());
    };
  }

  private static Class<?> arrayOf(Class<?> element) {
    return Array.newInstance(element, 0).getClass();
  }

  private Class<?> namedClass(String name) {
    StudentClass own = studentClass(name);
    if (own != null) {
      return own.hostClass();
    }
    int number = library.declared(name, Library.LITERAL);
    if (number == Library.MISSING) {
      throw new Unsupported("code that uses " + shortName(name));
    }
    Object[] result = new Object[1];
    host.call(number, machine.ints, result, 0);
    return (Class<?>) result[0];
  }

  /**
   * Completes an instruction that names a class, a field or a method.
   *
   * @throws Unsupported if the library lacks the class or the member
   */
  void link(Instruction instruction) {
    if (instruction.node instanceof FieldInsnNode field) {
      linkField(instruction, field);
    } else if (instruction.node instanceof MethodInsnNode call) {
      linkCall(instruction, call);
    } else if (instruction.node instanceof TypeInsnNode named) {
      linkType(instruction, named);
    } else if (instruction.node instanceof MultiANewArrayInsnNode array) {
      instruction.type = classOf(array.desc);
    } else if (instruction.node instanceof IntInsnNode array) {
      instruction.type = classOf("[" + "ZCFDBSIJ".charAt(array.operand - T_BOOLEAN));
    } else {
      instruction.constant = classOf((Type) instruction.constant);
    }
  }

  private void linkType(Instruction instruction, TypeInsnNode node) {
    if (node.getOpcode() != NEW) {
      Class<?> named = classOf(node.desc);
      instruction.type = node.getOpcode() == ANEWARRAY ? arrayOf(named) : named;
      return;
    }
    StudentClass own = studentClass(node.desc);
    if (own == null) {
      instruction.op = Op.NOTHING; // the call of a library's constructor also allocates
    } else {
      instruction.owner = own;
    }
  }

  /** Returns the student's class that declares a field, or null if the library declares it. */
  @Nullable StudentClass declarerOf(FieldInsnNode field) {
    StudentClass named = studentClass(field.owner);
    if (named != null) {
      boolean isStatic = field.getOpcode() < GETFIELD;
      for (StudentClass ancestor : named.ancestors) {
        if ((isStatic ? ancestor.staticLayout : ancestor.instanceLayout).has(field.name)) {
          return ancestor;
        }
      }
    }
    return null;
  }

  private void linkField(Instruction instruction, FieldInsnNode field) {
    int opcode = field.getOpcode();
    boolean isStatic = opcode < GETFIELD;
    StudentClass declarer = declarerOf(field);
    if (declarer == null) {
      String access = opcode == GETFIELD || opcode == GETSTATIC ? Library.GET : Library.PUT;
      instruction.op = isStatic ? Op.CALL_LIBRARY : Op.CALL_LIBRARY_ON_OBJECT;
      instruction.number = require(find(field.owner, access + field.name), field.owner, field.name);
      return;
    }
    boolean isInt = Slots.holdsInt(Type.getType(field.desc));
    instruction.owner = declarer;
    instruction.number =
        (isStatic ? declarer.staticLayout : declarer.instanceLayout).slot(field.name);
    instruction.op =
        switch (opcode) {
          case GETSTATIC -> isInt ? Op.GET_STATIC_INT : Op.GET_STATIC_REF;
          case PUTSTATIC -> isInt ? Op.PUT_STATIC_INT : Op.PUT_STATIC_REF;
          case GETFIELD -> isInt ? Op.GET_INT : Op.GET_REF;
          default -> isInt ? Op.PUT_INT : Op.PUT_REF;
        };
  }

  private void linkCall(Instruction instruction, MethodInsnNode call) {
    String key = call.name + call.desc;
    instruction.key = key;
    StudentClass named = studentClass(call.owner);
    Code own = named == null ? null : named.resolve(key);
    if (named == null || own == null) {
      linkLibraryCall(instruction, call, named != null);
    } else if (call.getOpcode() == INVOKESTATIC) {
      instruction.op = Op.CALL_STATIC;
      instruction.owner = own.owner;
      instruction.callee = own;
    } else if (own.has(ACC_PRIVATE) || call.name.equals("<init>")) {
      instruction.op = Op.CALL_DIRECT;
      instruction.callee = own;
    } else if (call.getOpcode() != INVOKESPECIAL) {
      instruction.op = Op.CALL_VIRTUAL;
    } else if (named.select(key) != null) {
      instruction.op = Op.CALL_DIRECT;
      instruction.callee = named.select(key);
    } else {
      linkLibraryCall(instruction, call, true);
    }
  }

  private void linkLibraryCall(Instruction instruction, MethodInsnNode call, boolean ownReceiver) {
    if (call.name.equals("<init>")) {
      boolean isSuper = !instruction.subject.isUnbuilt();
      instruction.op = Op.CALL_LIBRARY;
      instruction.number =
          library.declared(call.owner, isSuper ? Library.SHELL + call.desc : instruction.key);
      if (instruction.number == Library.MISSING) {
        throw new Unsupported(
            (isSuper ? "this subclass of " : "this constructor of ") + shortName(call.owner));
      }
    } else if (call.owner.startsWith("[") && call.name.equals("clone")) {
      instruction.op = Op.ARRAY;
      instruction.number = ArrayAccess.CLONE;
    } else if (call.owner.equals("java/lang/Class") && call.name.equals("desiredAssertionStatus")) {
      instruction.op = Op.CONSTANT_INT; // assertions are enabled, as in ./lab
      instruction.number = 1;
    } else {
      instruction.number = require(find(call.owner, instruction.key), call.owner, call.name);
      instruction.op =
          switch (call.getOpcode()) {
            case INVOKESTATIC -> Op.CALL_LIBRARY;
            case INVOKESPECIAL -> Op.CALL_INHERITED;
            default -> ownReceiver ? Op.CALL_VIRTUAL : Op.CALL_LIBRARY_ON_OBJECT;
          };
    }
  }

  /** Returns whether the class with an internal name extends {@link Throwable}. */
  boolean isException(String name) {
    StudentClass own = studentClass(name);
    return library.inherits(own == null ? name : own.base, "java/lang/Throwable");
  }

  /** Returns the call number of a library member that a class declares or inherits. */
  int find(String owner, String key) {
    StudentClass own = studentClass(owner);
    if (own == null) {
      return library.find(owner.startsWith("[") ? "java/lang/Object" : owner, key);
    }
    int number = library.find(own.base, key);
    for (String name : own.libraryInterfaces) {
      if (number == Library.MISSING) {
        number = library.find(name, key);
      }
    }
    return number;
  }

  private static int require(int number, String owner, String member) {
    if (number == Library.MISSING) {
      throw new Unsupported(shortName(owner) + "." + member);
    }
    return number;
  }

  private static String shortName(String internalName) {
    return internalName.substring(internalName.lastIndexOf('/') + 1).replace('$', '.');
  }
}
