package io.raftlessons.site.pages;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Leads from the removed pages and sections in {@code redirects.txt} to their successors, because
 * other sites and bookmarks link to them.
 */
final class Redirects {
  /** The link to the successor of each removed page, by the page's address. */
  private final Map<String, String> removedPages = new TreeMap<>();

  /** The link to the successor of each listed section, by its old address with the anchor. */
  private final Map<String, String> sections = new TreeMap<>();

  /** The addresses of the pages that have received a page's text, by that page's address. */
  private final Map<String, List<String>> successors = new TreeMap<>();

  /** Reads the list, and links to the successors so that the site contains them. */
  Redirects(Addresses addresses) {
    for (List<String> row : Html.rows("redirects.txt")) {
      String old = row.get(0);
      List<String> paths = row.subList(1, row.size());
      List<String> links = paths.stream().map(path -> link(addresses, old, path)).toList();
      if (old.contains("#")) {
        sections.put(old, links.get(0));
        continue;
      }
      List<String> pages = paths.stream().map(path -> Addresses.of(withoutAnchor(path))).toList();
      successors.put(old, pages);
      if (!pages.contains(old)) {
        removedPages.put(old, links.get(0));
      }
    }
  }

  private static String link(Addresses addresses, String from, String to) {
    String[] parts = to.split("#", 2);
    return addresses.href(withoutAnchor(from), parts[0], parts.length > 1 ? parts[1] : "");
  }

  private static String withoutAnchor(String address) {
    return address.split("#", 2)[0];
  }

  /** Returns whether the page at an address only leads to another page. */
  boolean replaces(String address) {
    return removedPages.containsKey(address);
  }

  /**
   * Adds a page for each removed page, and a link for each removed section. {@code moved.js}
   * follows both.
   */
  void addTo(SiteFolder folder) {
    Map<String, String> pages = folder.pages();
    removedPages.forEach(
        (address, target) ->
            folder.add(
                address,
                Html.filled(
                    "redirect.html",
                    Map.of("TARGET", Html.escape(target), "UP", Addresses.up(address)))));
    ReleasedAddresses.anchors()
        .forEach((address, anchors) -> addMovedAnchors(folder, pages, address, anchors));
  }

  /** Adds a link for each released anchor that a page has lost and that has a successor. */
  private void addMovedAnchors(
      SiteFolder folder, Map<String, String> pages, String address, List<String> anchors) {
    Optional<String> section = Optional.empty();
    for (String anchor : anchors) {
      boolean isPresent = hasAnchor(pages, address, anchor);
      Optional<String> target =
          isPresent ? Optional.of("#" + anchor) : successor(pages, address, anchor);
      if (!isTableRow(anchor)) {
        section = target;
      } else if (target.isEmpty()) {
        target = section;
      }
      if (!isPresent && target.isPresent()) {
        folder.append(
            address,
            "<a class=\"moved\" id=\"%s\" href=\"%s\">This section has moved.</a>\n"
                .formatted(anchor, Html.escape(target.get())));
      }
    }
  }

  private Optional<String> successor(Map<String, String> pages, String address, String anchor) {
    String listed = sections.get(address + "#" + anchor);
    if (listed != null) {
      return Optional.of(listed);
    }
    return successors.getOrDefault(address, List.of()).stream()
        .filter(page -> hasAnchor(pages, page, anchor))
        .findFirst()
        .map(page -> Addresses.up(address) + page + "#" + anchor);
  }

  private static boolean isTableRow(String anchor) {
    return anchor.startsWith("row-") || anchor.contains("--row-");
  }

  private static boolean hasAnchor(Map<String, String> pages, String address, String anchor) {
    return pages.getOrDefault(address, "").contains(" id=\"" + anchor + "\"");
  }
}
