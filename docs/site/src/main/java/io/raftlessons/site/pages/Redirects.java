package io.raftlessons.site.pages;

import java.util.List;
import java.util.Map;

/** Keeps the addresses of removed pages working, because other sites and bookmarks link to them. */
final class Redirects {
  /** The path of a removed page, and the path and the anchor of the text that replaces it. */
  private record Redirect(String removed, String successor, String anchor) {}

  private static final List<Redirect> ALL =
      List.of(
          new Redirect("docs/one-evening.md", "README.md", "one-evening"),
          new Redirect("docs/plain-raft-steps.md", "docs/plain-raft.md", ""),
          new Redirect("docs/releasing.md", "docs/contributing.md", "make-a-release"),
          new Redirect("docs/writing.md", "docs/contributing.md", "write-documentation"));

  private Redirects() {}

  /** Adds a page at each old address that sends the browser to the successor. */
  static void addTo(SiteFolder folder, Addresses addresses) {
    for (Redirect redirect : ALL) {
      String address = Addresses.of(redirect.removed());
      String target = addresses.href(address, redirect.successor(), redirect.anchor());
      folder.add(address, Html.filled("redirect.html", Map.of("TARGET", Html.escape(target))));
    }
  }
}
