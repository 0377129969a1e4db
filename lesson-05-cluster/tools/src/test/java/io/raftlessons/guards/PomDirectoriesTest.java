package io.raftlessons.guards;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

/** Editors cannot import a module that has a source or resource directory outside of it. */
class PomDirectoriesTest {
  /** Selects the directories that editors import, in the main build and in every profile. */
  private static final String DIRECTORIES =
      """
      //build/directory | //build/sourceDirectory | //build/testSourceDirectory
      | //build/outputDirectory | //build/testOutputDirectory
      | //build/resources//directory | //build/resources//targetPath
      | //build/testResources//directory | //build/testResources//targetPath
      | //plugin[artifactId='build-helper-maven-plugin']//*[self::source or self::directory]
      | //compileSourceRoots/*
      """;

  /** Matches a path with "..", and one that starts at a root or at a property of unknown place. */
  private static final Pattern OUTSIDE =
      Pattern.compile(
          "\\.\\.|^/|^\\w:|^\\$\\{(?!(basedir|project\\.basedir|project\\.build\\.directory)})");

  @Test
  void noPomNamesADirectoryOutsideItsModule() throws Exception {
    Path root = Repository.root();
    List<String> files = CommittedFiles.in(root).orElse(List.of("pom.xml"));
    List<String> poms = files.stream().filter(file -> file.endsWith("pom.xml")).toList();
    assertThat(poms).contains("pom.xml");
    for (String pom : poms) {
      assertThat(outside(Files.readString(root.resolve(pom))))
          .as("directories outside of the module in %s: copy their files into target instead", pom)
          .isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<resources><resource><directory>..</directory></resource></resources>",
        "<resources><resource><targetPath>..</targetPath></resource></resources>",
        "<testResources><testResource><directory>/etc</directory></testResource></testResources>",
        "<sourceDirectory>${maven.multiModuleProjectDirectory}/src</sourceDirectory>",
        "<plugin><artifactId>build-helper-maven-plugin</artifactId><source>${basedir}/../a</source></plugin>"
      })
  void directoryOutsideTheModuleIsFoundInAProfile(String build) throws Exception {
    String pom =
        "<project xmlns=\"http://maven.apache.org/POM/4.0.0\"><profile><build>%s</build></profile></project>";
    assertThat(outside(String.format(Locale.ROOT, pom, build))).hasSize(1);
  }

  private static List<String> outside(String pom) throws XPathExpressionException {
    // XPath's own parser knows namespaces, so every name in the expression would need a prefix.
    InputSource xml = new InputSource(new StringReader(pom.replaceFirst(" xmlns=\"[^\"]*\"", "")));
    NodeList nodes =
        (NodeList)
            XPathFactory.newInstance()
                .newXPath()
                .evaluate(DIRECTORIES, xml, XPathConstants.NODESET);
    List<String> outside = new ArrayList<>();
    for (int i = 0; i < nodes.getLength(); i++) {
      String directory = nodes.item(i).getTextContent().strip();
      if (OUTSIDE.matcher(directory).find()) {
        outside.add(directory);
      }
    }
    return outside;
  }
}
