package io.raftlessons.site.pages;

import static io.raftlessons.site.pages.Markdown.children;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.commonmark.node.Code;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.HtmlBlock;
import org.commonmark.node.HtmlInline;
import org.commonmark.node.Node;
import org.commonmark.node.Paragraph;
import org.commonmark.node.SoftLineBreak;
import org.commonmark.node.Text;

/**
 * Rewrites a text that stands beside a workbench. A command that works on the site becomes its
 * button, and a step that needs a clone is folded away. The Markdown files stay right for a clone.
 */
final class Commands {
  private static final String KNOWN_BUG = "./lab bug ";
  private static final String PLAY =
      "./lab play # Steer our servers by hand: deliver or lose their messages, and crash the leader.";
  private static final String FOLD =
      "<details class=\"in-clone\"><summary>With a clone of the repository</summary>";

  /** The comment distinguishes this tag from the end of an answer in the Markdown file. */
  private static final String END_OF_FOLD = "</details><!-- in-clone -->";

  private final CommandButtons buttons;

  Commands(Workbench workbench) {
    buttons = new CommandButtons(workbench);
  }

  void rewrite(Markdown text) {
    for (Node node : children(text.document())) {
      if (node instanceof Heading heading) {
        rewriteSection(heading);
      }
    }
  }

  private void rewriteSection(Heading heading) {
    List<Node> section = new ArrayList<>();
    for (Node node = heading.getNext();
        node != null && !(node instanceof Heading);
        node = node.getNext()) {
      section.add(node);
    }
    // If the first step needs a clone, so does the text around it, up to a command that works here.
    List<Node> opening =
        section.stream().takeWhile(node -> commandsIn(node).noneMatch(buttons::has)).toList();
    boolean needsClone = heading.getLevel() == 2 && opening.stream().anyMatch(this::isCloneStep);
    if (needsClone) {
      if (Markdown.text(heading).equals("Two-minute run") && buttons.has(PLAY)) {
        heading.insertAfter(Markdown.block(buttons.rows(List.of(PLAY))));
      }
      fold(opening.get(0), opening.get(opening.size() - 1));
    }
    rewriteAll(section.subList(needsClone ? opening.size() : 0, section.size()));
  }

  private void rewriteAll(List<Node> nodes) {
    for (Node node : nodes) {
      if (node instanceof FencedCodeBlock block) {
        rewriteBlock(block);
      } else {
        rewriteSentences(node);
        rewriteFolds(node);
      }
    }
  }

  private void rewriteFolds(Node node) {
    if (Folds.isFold(node)) {
      rewriteAll(children(node));
    } else {
      children(node).forEach(this::rewriteFolds);
    }
  }

  /**
   * Returns whether a node asks the reader to run something that needs a clone. A known bug or a
   * command with its output is only an example, which the reader understands without running it.
   */
  private boolean isCloneStep(Node node) {
    return commandsIn(node).anyMatch(line -> !buttons.has(line) && !line.startsWith(KNOWN_BUG))
        && !(node instanceof FencedCodeBlock && isFollowedByOutput(node));
  }

  private static boolean isFollowedByOutput(Node block) {
    return block.getNext() instanceof HtmlBlock next && next.getLiteral().startsWith("<!-- run ");
  }

  private void rewriteBlock(FencedCodeBlock block) {
    String literal = block.getLiteral();
    if (literal.startsWith("$ " + KNOWN_BUG)) {
      String[] commandAndOutput = literal.split("\n", 2);
      String bug = commandAndOutput[0].substring(("$ " + KNOWN_BUG).length()).replace(" --all", "");
      block.setLiteral(commandAndOutput[1]);
      block.insertAfter(
          Markdown.block(
              "<p class=\"caption\">Our tests print this with bug %s.</p>"
                  .formatted(Html.escape(bug))));
      return;
    }
    List<String> working = commandsIn(block).filter(buttons::has).toList();
    if (!working.isEmpty()) {
      speakOfButtons(block.getPrevious());
      speakOfButtons(block.getNext());
      block.insertBefore(Markdown.block(buttons.rows(working)));
      block.setLiteral(
          String.join("\n", literal.lines().filter(line -> !working.contains(line)).toList()));
    }
    if (block.getLiteral().isBlank()) {
      block.unlink();
    } else if (commandsIn(block).findAny().isPresent()) {
      fold(block, block);
    }
  }

  /** Rewords a paragraph beside a block of buttons, unless the paragraph names its own command. */
  private static void speakOfButtons(Node neighbour) {
    if (!(neighbour instanceof Paragraph) || commandsIn(neighbour).findAny().isPresent()) {
      return;
    }
    for (Node node : children(neighbour)) {
      if (node instanceof Text text) {
        text.setLiteral(text.getLiteral().replaceAll("\\b(This|These) command", "$1 button"));
      }
    }
  }

  private void rewriteSentences(Node block) {
    Optional<Code> needsClone =
        commandSpans(block).filter(code -> !buttons.has(code.getLiteral())).findFirst();
    if (needsClone.isPresent() && block instanceof Paragraph paragraph) {
      Node folded = isCloneStep(paragraph) ? paragraph : splitAt(paragraph, needsClone.get());
      fold(folded, folded);
    }
    for (Code code : commandSpans(block).filter(c -> buttons.has(c.getLiteral())).toList()) {
      HtmlInline button = new HtmlInline();
      button.setLiteral(buttons.html(code.getLiteral()));
      code.insertBefore(button);
      code.unlink();
    }
  }

  /** Splits a paragraph before the sentence that contains a node, and returns the second part. */
  private static Paragraph splitAt(Paragraph paragraph, Node inside) {
    for (Node node = inside.getPrevious(); node != null; node = node.getPrevious()) {
      if (node instanceof Text text) {
        String words = text.getLiteral() + (text.getNext() instanceof SoftLineBreak ? " " : "");
        int end = words.lastIndexOf(". ") + 1;
        if (end > 0) {
          Paragraph second = new Paragraph();
          second.appendChild(new Text(words.substring(end)));
          text.setLiteral(words.substring(0, end));
          while (text.getNext() != null) {
            second.appendChild(text.getNext());
          }
          paragraph.insertAfter(second);
          return second;
        }
      }
    }
    return paragraph;
  }

  /** Folds the nodes from first to last away. A fold that ends just before them is extended. */
  private static void fold(Node first, Node last) {
    if (first.getPrevious() instanceof HtmlBlock end && end.getLiteral().equals(END_OF_FOLD)) {
      last.insertAfter(end);
    } else {
      first.insertBefore(Markdown.block(FOLD));
      last.insertAfter(Markdown.block(END_OF_FOLD));
    }
  }

  /** Returns the commands of a code block, or those in the sentences of another block. */
  private static Stream<String> commandsIn(Node node) {
    return node instanceof FencedCodeBlock block
        ? block.getLiteral().lines().filter(Commands::isCommand)
        : commandSpans(node).map(Code::getLiteral);
  }

  /** Returns the commands in the sentences that a reader sees while all folds are closed. */
  private static Stream<Code> commandSpans(Node node) {
    if (Folds.isFold(node)) {
      return Stream.empty();
    }
    return node instanceof Code code && isCommand(code.getLiteral())
        ? Stream.of(code)
        : children(node).stream().flatMap(Commands::commandSpans);
  }

  private static boolean isCommand(String line) {
    return line.startsWith("./");
  }
}
