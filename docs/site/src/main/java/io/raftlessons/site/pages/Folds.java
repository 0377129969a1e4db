package io.raftlessons.site.pages;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Pattern;
import org.commonmark.node.Document;
import org.commonmark.node.HtmlBlock;
import org.commonmark.node.Node;

/**
 * Makes each {@code <details>} element of a Markdown file one node. The parser returns the tags and
 * the content as siblings, so a heading or a command in a fold would count for the section around
 * it.
 */
final class Folds {
  private static final Pattern TAG = Pattern.compile("</?details\\b");

  private Folds() {}

  /** Returns whether a node is a fold: a nested document, which renders as its children. */
  static boolean isFold(Node node) {
    return node instanceof Document && node.getParent() != null;
  }

  /** Moves the tags and the content of each fold below a node into one new node. */
  static void group(Node parent) {
    Deque<Node> startTags = new ArrayDeque<>();
    for (Node node : Markdown.children(parent)) {
      group(node);
      int change = changeOfDepth(node);
      if (change > 0) {
        startTags.push(node);
      } else if (change < 0 && !startTags.isEmpty()) {
        wrap(startTags.pop(), node);
      }
    }
  }

  /** Returns the number of folds that a node opens, minus the number that it closes. */
  private static int changeOfDepth(Node node) {
    if (!(node instanceof HtmlBlock html)) {
      return 0;
    }
    return TAG.matcher(html.getLiteral())
        .results()
        .mapToInt(tag -> tag.group().startsWith("</") ? -1 : 1)
        .sum();
  }

  private static void wrap(Node first, Node last) {
    Node fold = new Document();
    first.insertBefore(fold);
    while (!last.equals(fold.getLastChild())) {
      fold.appendChild(fold.getNext());
    }
  }
}
