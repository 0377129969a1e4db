package io.raftlessons.site.api;

import com.sun.source.doctree.DocCommentTree;
import com.sun.source.doctree.DocTree;
import com.sun.source.doctree.EndElementTree;
import com.sun.source.doctree.EntityTree;
import com.sun.source.doctree.LinkTree;
import com.sun.source.doctree.LiteralTree;
import com.sun.source.doctree.ParamTree;
import com.sun.source.doctree.ReturnTree;
import com.sun.source.doctree.StartElementTree;
import com.sun.source.doctree.TextTree;
import com.sun.source.doctree.ThrowsTree;
import com.sun.source.util.DocTrees;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;

/** Turns the Javadoc of an element into plain text, with one line for each paragraph or tag. */
final class PlainJavadoc {
  private final DocTrees trees;

  PlainJavadoc(DocTrees trees) {
    this.trees = trees;
  }

  /** Returns the Javadoc of an element as plain text, or "" if the element has none. */
  String of(Element element) {
    DocCommentTree comment = trees.getDocCommentTree(element);
    if (comment == null) {
      return ofComponent(element);
    }
    List<String> lines = new ArrayList<>(List.of(text(comment.getFullBody())));
    for (DocTree tag : comment.getBlockTags()) {
      if (tag instanceof ParamTree parameter) {
        lines.add(parameter.getName() + ": " + text(parameter.getDescription()));
      } else if (tag instanceof ReturnTree result) {
        lines.add("Returns " + text(result.getDescription()));
      } else if (tag instanceof ThrowsTree thrown) {
        lines.add("Throws " + thrown.getExceptionName() + " " + text(thrown.getDescription()));
      }
    }
    return String.join("\n", lines).strip();
  }

  /** Returns the text of the record's {@code @param} tag for the component of an accessor. */
  private String ofComponent(Element accessor) {
    Element type = accessor.getEnclosingElement();
    DocCommentTree comment =
        type != null && type.getKind() == ElementKind.RECORD ? trees.getDocCommentTree(type) : null;
    for (DocTree tag : comment == null ? List.<DocTree>of() : comment.getBlockTags()) {
      if (tag instanceof ParamTree parameter
          && parameter.getName().getName().contentEquals(accessor.getSimpleName())) {
        return text(parameter.getDescription());
      }
    }
    return "";
  }

  private String text(List<? extends DocTree> parts) {
    return parts.stream()
        .map(this::text)
        .collect(Collectors.joining())
        .replaceAll(" *\n[ \n]*", "\n")
        .replaceAll(" +", " ")
        .strip();
  }

  private String text(DocTree part) {
    if (part instanceof TextTree text) {
      return oneLine(text.getBody());
    } else if (part instanceof LiteralTree literal) {
      return oneLine(literal.getBody().getBody());
    } else if (part instanceof EntityTree entity) {
      return Objects.requireNonNullElse(trees.getCharacters(entity), "");
    } else if (part instanceof LinkTree link) {
      return link.getLabel().isEmpty()
          ? link.getReference().getSignature().replaceFirst("^#", "").replace('#', '.')
          : text(link.getLabel());
    } else if (part instanceof StartElementTree start) {
      String name = start.getName().toString();
      return name.equals("li") ? "\n- " : name.matches("p|pre|br") ? "\n" : "";
    } else if (part instanceof EndElementTree end) {
      return end.getName().toString().matches("pre|[uo]l") ? "\n" : "";
    }
    return "";
  }

  private static String oneLine(String text) {
    return text.replaceAll("\\s+", " ");
  }
}
