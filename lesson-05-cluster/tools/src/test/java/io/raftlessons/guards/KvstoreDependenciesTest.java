package io.raftlessons.guards;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that a reader of kvstore needs neither the production code nor old classes. */
class KvstoreDependenciesTest {
  private static final String PROGRAM = "io\\.raftlessons\\.(kvstore|emptypage\\.replica)";
  private static final String ALLOWED =
      "io\\.raftlessons\\.(kvstore\\..*|emptypage\\.(?!node|server).*|wire\\.plain\\..*"
          + "|runtime\\.(AllowedHosts|Internal|Disk(\\$File)?|FileLookup|PrivateFiles|RealDisk|Reasons|MapDbVolume)"
          + "|cluster\\.s3\\.EmbeddedS3)";

  @Test
  void programUsesOnlyTheCoursesClassesTheDiskTheS3ServerAndLibraries() {
    Stream<String> used =
        Repository.productClasses().stream()
            .filter(type -> type.getPackageName().matches(PROGRAM))
            .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
            .map(use -> use.getTargetClass().getBaseComponentType())
            .map(JavaClass::getName)
            .filter(name -> name.startsWith("io.raftlessons."));
    assertThat(used.distinct()).isNotEmpty().allMatch(name -> name.matches(ALLOWED));
  }
}
