package io.raftlessons.site.pages;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Leads from the removed pages and sections in {@code redirects.txt} to their successors, because
 * other sites and bookmarks link to them.
 */
final class Redirects {
  /** The link to each successor, by the old address, which may end with an anchor. */
  private final Map<String, String> targets = new TreeMap<>();

  /** Reads the list, and links to the successors so that the site contains them. */
  Redirects(Addresses addresses) {
    for (List<String> row : Html.rows("redirects.txt")) {
      String page = row.get(0).split("#", 2)[0];
      String[] successor = row.get(1).split("#", 2);
      targets.put(
          row.get(0), addresses.href(page, successor[0], successor.length > 1 ? successor[1] : ""));
    }
  }

  /**
   * Adds a page for each removed page, and a link for each removed section. {@code moved.js}
   * follows both.
   */
  void addTo(SiteFolder folder) {
    targets.forEach(
        (address, target) -> {
          String[] old = address.split("#", 2);
          if (old.length == 1) {
            folder.add(
                address,
                Html.filled(
                    "redirect.html",
                    Map.of("TARGET", Html.escape(target), "UP", Addresses.up(address))));
          } else {
            folder.append(
                old[0],
                "<a class=\"moved\" id=\"%s\" href=\"%s\">This section has moved.</a>\n"
                    .formatted(old[1], Html.escape(target)));
          }
        });
  }
}
