package io.raftlessons.site.pages;

import io.raftlessons.course.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jsoup.Jsoup;
import org.jsoup.nodes.Element;
import org.jsoup.select.Elements;

/**
 * Collects the texts that {@code search.js} searches. It reads only the articles of the pages. The
 * source files, the hints of a workbench and the solutions of {@link WhyPage} are in no article. It
 * skips {@link BookPage}, which repeats the chapters.
 */
final class SearchIndex {
  static final String ADDRESS = "assets/search-index.js";

  /** Selects listings and differences of our solutions, and the answers that a page folds away. */
  private static final String SPOILERS =
      "pre:matches(^// emptypage/\\S*Plain), pre:matches(^// \\w+/Reference),"
          + " .language-diff, details:not([open], .in-clone)";

  /** Selects the controls and notes that the site adds to a text. */
  private static final String CONTROLS = "nav, .note, .task-card, .in-clone > summary";

  /**
   * A section or a table row.
   *
   * @param address the link, relative to the site
   * @param place the titles of the text and the section around the entry; "" for an introduction
   */
  record Entry(String address, String place, String title, String text) {}

  private SearchIndex() {}

  /** Adds the entries of all pages as a script, because a page on a disk cannot fetch a file. */
  static void addTo(SiteFolder folder) {
    List<List<String>> rows =
        entries(folder.pages()).stream()
            .map(entry -> List.of(entry.address(), entry.place(), entry.title(), entry.text()))
            .toList();
    folder.add(ADDRESS, "var SEARCH_ENTRIES = " + Json.text(rows) + ";\n");
  }

  /** Returns the entries of some pages, whose HTML is given by their address. */
  static List<Entry> entries(Map<String, String> pages) {
    List<Entry> entries = new ArrayList<>();
    pages.forEach(
        (address, html) -> {
          for (Element article : Jsoup.parse(html).select("body:not(.book) main > article")) {
            article.select(SPOILERS + ", " + CONTROLS).remove();
            for (Element heading : article.select("> :is(h1, h2, h3, h4)")) {
              entries.addAll(section(address + "#", article, heading));
            }
          }
        });
    return entries;
  }

  /** Returns an entry for each row of a section that has an anchor, and one for the other text. */
  private static List<Entry> section(String page, Element article, Element heading) {
    Elements blocks =
        new Elements(
            heading.nextElementSiblings().stream()
                .takeWhile(block -> !block.is("h1, h2, h3, h4"))
                .toList());
    boolean isIntroduction = heading.is("h1");
    String place = isIntroduction ? "" : article.expectFirst("h1").text();
    String placeOfRows = isIntroduction ? heading.text() : place + " › " + heading.text();
    List<Entry> entries = new ArrayList<>();
    for (Element row : blocks.select("tr[id], tr:has(a[id])")) {
      Element name = row.child(0);
      String text = String.join(" · ", name.nextElementSiblings().eachText());
      entries.add(new Entry(page + row.expectFirst("[id]").id(), placeOfRows, name.text(), text));
      row.remove();
    }
    blocks.select("thead").remove();
    blocks.select("td + td").prepend("· ");
    String anchor = isIntroduction ? article.id() : heading.id();
    entries.add(new Entry(page + anchor, place, heading.text(), blocks.text()));
    return entries;
  }
}
