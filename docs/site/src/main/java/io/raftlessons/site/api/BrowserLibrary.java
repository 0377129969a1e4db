package io.raftlessons.site.api;

import io.raftlessons.site.api.StudentApi.Member;
import io.raftlessons.site.javascript.JavaScriptBuild;
import org.teavm.model.ClassHierarchy;
import org.teavm.model.ClassReader;
import org.teavm.model.ElementModifier;
import org.teavm.model.MemberReader;
import org.teavm.model.MethodDescriptor;
import org.teavm.model.ReferenceCache;
import org.teavm.parsing.resource.ResourceProvider;

/** The JDK as the browser has it: TeaVM's library with our substitutes. */
final class BrowserLibrary implements AutoCloseable {
  private final ResourceProvider files;
  private final ClassHierarchy classes;

  BrowserLibrary() {
    JavaScriptBuild build = new JavaScriptBuild(StudentApi.class);
    files = build.files();
    classes = new ClassHierarchy(build.classes(files, new ReferenceCache()));
  }

  /** Returns whether the library declares or inherits a member of the JDK. */
  boolean has(Member member) {
    String owner = member.owner().replace('/', '.');
    if (!member.descriptor().startsWith("(")) {
      ClassReader type = classes.getClassSource().get(owner);
      // TeaVM's library lacks the fields System.out and System.err, but its compiler replaces each
      // use of them by a method call.
      return type != null
          && (type.getField(member.name()) != null || owner.equals("java.lang.System"));
    }
    MethodDescriptor method = MethodDescriptor.parse(member.name() + member.descriptor());
    var added = classes.getClassSource().get(JavaScriptBuild.SUBSTITUTES + "." + owner + "Methods");
    if (added != null && !member.name().equals("<init>") && added.getMethod(method) != null) {
      return true;
    }
    MemberReader found = classes.resolve(owner, method);
    if (found == null) {
      return false;
    }
    // A class inherits no constructor, and no static method of an interface.
    boolean inheritable =
        !member.name().equals("<init>") && !found.hasModifier(ElementModifier.STATIC);
    return inheritable || found.getOwnerName().equals(owner);
  }

  @Override
  public void close() {
    files.close();
  }
}
