package io.raftlessons.site.bridge;

import io.raftlessons.site.api.StudentApi;
import io.raftlessons.site.interpreter.Hosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.ClassNode;

/** Lets interpreted code call the classes and members of a {@link StudentApi}. */
public final class Bridge {
  private Bridge() {}

  /**
   * Writes the classes that a program with the interpreter needs. Pass the directory to {@code
   * JavaScriptBuild.generated}, and use the quick analysis: the precise one cannot see the classes
   * that {@link BrowserHost} creates.
   */
  public static void write(StudentApi api, Path directory) throws IOException {
    CallTable table = new CallTable(api);
    List<ClassNode> classes = new ArrayList<>(List.of(HostWriter.hosts(), HostWriter.host(table)));
    classes.addAll(LibraryPatches.all());
    ShellWriter shells = new ShellWriter(table);
    for (Class<?> base : table.bases()) {
      String name = HostWriter.shellOf(Type.getInternalName(base));
      classes.add(shells.write(name, base, table.interfacesFor(base)));
    }
    for (ClassNode type : classes) {
      Path file = directory.resolve(type.name + ".class");
      Files.createDirectories(file.getParent());
      Files.write(file, Bytecode.toBytes(type));
    }
  }

  /** Makes an API available to all interpreters that this JVM creates after this call. */
  public static void install(StudentApi api) {
    Hosts.install(new JvmHost.Factory(new CallTable(api)));
  }
}
