package io.raftlessons.site.pages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.course.trace.Resources;
import io.raftlessons.course.trace.TracePage;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * Adds the scripts and style sheets: our own, and those of CodeMirror and Fuse.js from their
 * WebJars.
 */
final class Assets {
  static final String CODEMIRROR_SCRIPT = "codemirror.js";
  static final String CODEMIRROR_STYLE = "codemirror.css";

  /** The script that the site shares with the pages of plays and traces. */
  static final String SHORTCUTS_SCRIPT = "shortcuts.js";

  private static final List<String> CODEMIRROR_SCRIPTS =
      List.of(
          "lib/codemirror.js",
          "mode/clike/clike.js",
          "addon/comment/comment.js",
          "addon/comment/continuecomment.js",
          "addon/edit/closebrackets.js",
          "addon/edit/matchbrackets.js",
          "addon/hint/show-hint.js",
          "addon/runmode/runmode.js");
  private static final List<String> CODEMIRROR_STYLES =
      List.of("lib/codemirror.css", "addon/hint/show-hint.css");

  private static final String FUSE_SCRIPT = "fuse.js";

  private Assets() {}

  static void addTo(SiteFolder folder) throws IOException {
    List<String> names =
        Stream.of(
                List.of("site.css", BookPage.STYLE, "icon.svg", FUSE_SCRIPT, "search-engine.js"),
                Layout.SCRIPTS,
                Workbench.ASSETS,
                WhyPage.ASSETS)
            .flatMap(List::stream)
            .toList();
    for (String name : names) {
      folder.add(
          "assets/" + name,
          switch (name) {
            case CODEMIRROR_SCRIPT -> ofWebJar("codemirror", CODEMIRROR_SCRIPTS);
            case CODEMIRROR_STYLE -> ofWebJar("codemirror", CODEMIRROR_STYLES);
            case FUSE_SCRIPT -> fuseScript();
            case SHORTCUTS_SCRIPT -> Resources.text(TracePage.class, name);
            default -> Html.resource("assets/" + name);
          });
    }
  }

  /** Wraps the module of Fuse.js in a plain script, because a page on a disk loads no modules. */
  private static String fuseScript() throws IOException {
    return "globalThis.Fuse = (module => {\n'use strict';\n"
        + ofWebJar("fuse.js", List.of("dist/fuse.min.cjs"))
        + "return module.exports;\n})({});\n";
  }

  /** Returns the concatenated text of some files of a library. */
  static String ofWebJar(String library, List<String> files) throws IOException {
    Properties jar = new Properties();
    try (InputStream in = open("maven/org.webjars.npm/" + library + "/pom.properties")) {
      jar.load(in);
    }
    StringBuilder text = new StringBuilder();
    for (String file : files) {
      String name = "resources/webjars/" + library + "/" + jar.getProperty("version") + "/" + file;
      try (InputStream in = open(name)) {
        text.append(new String(in.readAllBytes(), UTF_8)).append('\n');
      }
    }
    return text.toString();
  }

  private static InputStream open(String name) {
    InputStream in = Assets.class.getResourceAsStream("/META-INF/" + name);
    if (in == null) {
      throw new IllegalStateException("no WebJar has META-INF/" + name);
    }
    return in;
  }
}
