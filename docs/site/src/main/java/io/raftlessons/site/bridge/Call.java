package io.raftlessons.site.bridge;

import io.raftlessons.site.interpreter.Library;
import io.raftlessons.site.interpreter.StudentObject;
import java.util.ArrayList;
import java.util.List;
import org.objectweb.asm.Type;

/**
 * One use of the library by the student's code: a call, a field access or a class literal.
 *
 * @param owner the internal name of the class
 * @param descriptor the descriptor of the method or the field; empty for a class literal
 */
record Call(Kind kind, String owner, String name, String descriptor) {
  enum Kind {
    LITERAL,
    STATIC,
    VIRTUAL,
    CONSTRUCTOR,
    /**
     * Creates the shell for a student's subclass of the owner, through a constructor of the owner.
     */
    SHELL,
    GET_STATIC,
    GET,
    PUT_STATIC,
    PUT
  }

  /** Returns the key under which the interpreter finds this call. */
  String key() {
    return switch (kind) {
      case LITERAL -> Library.LITERAL;
      case STATIC, VIRTUAL, CONSTRUCTOR -> name + descriptor;
      case SHELL -> Library.SHELL + descriptor;
      case GET_STATIC, GET -> Library.GET + name;
      case PUT_STATIC, PUT -> Library.PUT + name;
    };
  }

  /** Returns the types of the arguments, including the receiver if the call has one. */
  List<Type> parameters() {
    List<Type> types = new ArrayList<>();
    if (kind == Kind.VIRTUAL || kind == Kind.GET || kind == Kind.PUT) {
      types.add(Type.getObjectType(owner));
    } else if (kind == Kind.SHELL) {
      types.add(Type.getType(StudentObject.class));
    }
    if (kind == Kind.PUT || kind == Kind.PUT_STATIC) {
      types.add(Type.getType(descriptor));
    } else if (descriptor.startsWith("(")) {
      types.addAll(List.of(Type.getArgumentTypes(descriptor)));
    }
    return types;
  }

  /**
   * Returns the number of slots before the first argument. A constructor has one such slot, which
   * holds the new object.
   */
  int skippedSlots() {
    return kind == Kind.CONSTRUCTOR ? 1 : 0;
  }

  Type result() {
    return switch (kind) {
      case LITERAL -> Type.getType(Class.class);
      case STATIC, VIRTUAL -> Type.getReturnType(descriptor);
      case CONSTRUCTOR, SHELL -> Type.getObjectType(owner);
      case GET_STATIC, GET -> Type.getType(descriptor);
      case PUT_STATIC, PUT -> Type.VOID_TYPE;
    };
  }
}
