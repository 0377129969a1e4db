package io.raftlessons.site.api;

import io.raftlessons.site.api.StudentApi.Member;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * A field, constructor or method as its class declares it.
 *
 * @param signature the generic signature, or null if it equals the descriptor
 * @param exceptions the internal names of the classes after {@code throws}
 * @param constant the value of a field that is a constant expression, otherwise null
 */
record Declaration(
    Member member, @Nullable String signature, List<String> exceptions, @Nullable Object constant) {
  /** Returns the members that the source code of a class declares. */
  static List<Declaration> allOf(String owner) {
    ClassNode type = ClassFiles.read(owner);
    List<Declaration> all = new ArrayList<>();
    for (FieldNode field : type.fields) {
      Member member = new Member(owner, field.name, field.desc, field.access);
      all.add(new Declaration(member, field.signature, List.of(), field.value));
    }
    for (MethodNode method : type.methods) {
      Member member = new Member(owner, method.name, method.desc, method.access);
      all.add(new Declaration(member, method.signature, method.exceptions, null));
    }
    all.removeIf(each -> each.is(Opcodes.ACC_SYNTHETIC) || each.member.name().equals("<clinit>"));
    return all;
  }

  /** Returns whether the member has at least one of these access flags. */
  boolean is(int flags) {
    return (member.access() & flags) != 0;
  }

  boolean isField() {
    return !member.descriptor().startsWith("(");
  }

  /** Returns whether this is {@code equals}, {@code hashCode} or {@code toString}. */
  boolean isMethodOfObject() {
    return List.of("equals(Ljava/lang/Object;)Z", "hashCode()I", "toString()Ljava/lang/String;")
        .contains(member.name() + member.descriptor());
  }

  /** Returns the internal names of all classes in the declaration. */
  List<String> mentioned() {
    List<String> names = new ArrayList<>(ClassFiles.mentionedIn(member.descriptor()));
    names.addAll(ClassFiles.mentionedIn(signature));
    names.addAll(exceptions);
    return names;
  }
}
