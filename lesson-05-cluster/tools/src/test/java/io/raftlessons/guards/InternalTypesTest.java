package io.raftlessons.guards;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.runtime.Internal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.NotFoundException;
import org.junit.jupiter.api.Test;

/** Checks that each public class of lessons 1 to 4 is either promised or {@link Internal}. */
class InternalTypesTest {
  /**
   * The internal classes that appear in the docs or in a signature although no program uses them.
   */
  private static final List<String> SHOWN_BUT_NOT_USED =
      List.of(
          // The docs have the name of its logger.
          "io.raftlessons.membership.CampaignLog",
          // Only lesson 4 passes one to Replica.enqueue.
          "io.raftlessons.replication.ProposalBatch",
          // Our stores implement it. A user's store that did so would lose the check of its bytes.
          "io.raftlessons.snapshots.TrustedSnapshotStore");

  private final List<CtClass> classes;

  /** The classes that today's user docs promise, each with the reason. */
  private final Map<String, String> promised;

  InternalTypesTest() throws IOException, NotFoundException {
    var types =
        new PromisedTypes(
            Repository.productLocations().stream()
                .filter(path -> !Repository.lessonOf(path.toUri().toString()).contains("cluster"))
                .toList());
    classes = types.publicClasses();
    promised = types.reasons(new UserDocs(Repository.root()));
  }

  @Test
  void publicClassThatNoUserDocShowsIsInternal() throws IOException {
    List<String> released = new ReleasedApi().names();
    assertThat(classes)
        .filteredOn(type -> !PromisedTypes.isInternal(type))
        .extracting(CtClass::getName)
        .filteredOn(name -> !promised.containsKey(name))
        .filteredOn(name -> !released.contains(name.substring(ReleasedApi.ROOT.length())))
        .filteredOn(name -> !name.contains(".wire.")) // protoc cannot write the annotation.
        .as("No user doc shows these classes. Make them package-private, or add @Internal")
        .isEmpty();
  }

  @Test
  void classThatAUserDocShowsIsNotInternal() {
    assertThat(classes)
        .filteredOn(PromisedTypes::isInternal)
        .extracting(CtClass::getName)
        .filteredOn(name -> promised.containsKey(name) && !SHOWN_BUT_NOT_USED.contains(name))
        .extracting(name -> name + " is " + promised.get(name))
        .as("Users need these classes. Take @Internal off, or change the page or the signature")
        .isEmpty();
  }

  /**
   * javadoc ignores our annotation, so an internal class in one of its packages needs the tag too.
   * So do the public nested classes, which would otherwise keep their pages.
   */
  @Test
  void javadocHidesExactlyTheInternalClasses() throws IOException, NotFoundException {
    Path root = Repository.root();
    String pom = Files.readString(root.resolve("pom.xml"));
    List<String> sources = UserDocs.allFiles(root);
    List<CtClass> inJavadocPackages =
        classes.stream()
            .filter(type -> pom.contains(type.getPackageName().replace('.', '/') + "/*.java<"))
            .toList();
    assertThat(inJavadocPackages).isNotEmpty();
    for (CtClass type : inJavadocPackages) {
      String file = "/" + type.getName().replace('.', '/') + ".java";
      String source =
          sources.stream().filter(path -> path.endsWith(file)).findFirst().orElseThrow();
      long nested =
          Stream.of(type.getDeclaredClasses())
              .filter(member -> PromisedTypes.isVisible(member.getModifiers()))
              .count();
      assertThat(Files.readAllLines(root.resolve(source)))
          .filteredOn(line -> line.contains("* @hidden"))
          .as("In %s, only an internal class and its public nested classes have @hidden", source)
          .hasSize(PromisedTypes.isInternal(type) ? 1 + (int) nested : 0);
    }
  }
}
