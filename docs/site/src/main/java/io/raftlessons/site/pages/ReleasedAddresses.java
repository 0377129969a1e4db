package io.raftlessons.site.pages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The addresses that releases of the site have published, as {@code released.txt} lists them. */
final class ReleasedAddresses {
  private ReleasedAddresses() {}

  /** Returns the released anchors, by the address of their page. */
  static Map<String, List<String>> anchors() {
    Map<String, List<String>> anchors = new TreeMap<>();
    Html.rows("released.txt").forEach(row -> anchors.put(row.get(0), row.subList(1, row.size())));
    return anchors;
  }

  /** Keeps each released file and trace in the site, even if no text links to it. */
  static void keep(Path root, Addresses addresses, Diagrams diagrams, Redirects redirects)
      throws IOException {
    for (String address : anchors().keySet()) {
      if (redirects.replaces(address)) {
        continue;
      }
      String name = address.replaceFirst("\\.html$", "").replaceAll("(^|/)dot-", "$1.");
      if (name.startsWith("traces/")) {
        diagrams.addTraces(List.of(name.substring("traces/".length())));
      }
      Stream.of(name.replaceFirst("/index$", "/README") + ".md", name)
          .filter(path -> Files.exists(root.resolve(path)) && Addresses.of(path).equals(address))
          .findFirst()
          .ifPresent(path -> addresses.href(FrontPage.ADDRESS, path, ""));
    }
  }
}
