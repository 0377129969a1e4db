package io.raftlessons.runtime;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;

/**
 * Runs a check while the calling thread may list a directory, but may not use its entries. Root
 * ignores modes, so the thread gives up that capability meanwhile. Skips the test outside of Linux.
 */
public final class ClosedDirectory {
  private static final int CAPABILITY_VERSION_3 = 0x20080522;

  /** The bits of CAP_DAC_OVERRIDE and CAP_DAC_READ_SEARCH. */
  private static final int IGNORES_MODES = 0b110;

  private ClosedDirectory() {}

  public static void check(Path directory, Executable check) throws Throwable {
    assumeTrue(OS.LINUX.isCurrentOs(), "only Linux has capabilities");
    Set<PosixFilePermission> before = Files.getPosixFilePermissions(directory);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment header = arena.allocateFrom(JAVA_INT, CAPABILITY_VERSION_3, 0);
      // The first of the six numbers holds the effective capabilities.
      MemorySegment capabilities = arena.allocate(JAVA_INT, 6);
      call("capget", header, capabilities);
      int effective = capabilities.get(JAVA_INT, 0);
      try {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("r--------"));
        capabilities.set(JAVA_INT, 0, effective & ~IGNORES_MODES);
        call("capset", header, capabilities);
        check.execute();
      } finally {
        capabilities.set(JAVA_INT, 0, effective);
        call("capset", header, capabilities);
        Files.setPosixFilePermissions(directory, before);
      }
    }
  }

  @SuppressWarnings("restricted")
  private static void call(String name, MemorySegment header, MemorySegment capabilities)
      throws Throwable {
    Linker linker = Linker.nativeLinker();
    MethodHandle function =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow(name),
            FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));
    assertThat((int) function.invokeExact(header, capabilities)).as(name).isZero();
  }
}
