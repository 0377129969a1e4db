package io.raftlessons.docs;

import java.util.ArrayList;
import java.util.List;

/** Draws participants side by side, and their messages from top to bottom. */
final class SequenceDiagram {
  private static final int MARGIN = 8;
  private static final int COLUMN_WIDTH = 146;
  private static final int HEAD_HEIGHT = 86;
  private static final int ROW_HEIGHT = 30;
  private static final int NO_COLUMN = -1;

  /**
   * A column of the diagram.
   *
   * @param place the node or the program
   * @param loops the event loops or threads; empty for a program outside of the cluster
   * @param classes at most three simple names
   */
  record Participant(String place, String loops, List<String> classes) {
    static Participant outside(String name) {
      return new Participant(name, "", List.of());
    }

    static Participant of(String place, String loops, String... classes) {
      return new Participant(place, loops, List.of(classes));
    }
  }

  /** An arrow between two columns, which are numbered from 0. An event has no columns. */
  private record Message(int from, int to, String text) {}

  private final String title;
  private final List<Participant> participants;
  private final List<Message> messages = new ArrayList<>();

  SequenceDiagram(String title, Participant... participants) {
    this.title = title;
    this.participants = List.of(participants);
  }

  /** Adds a message. Its text begins with the number of a step, if the step begins here. */
  SequenceDiagram message(Participant from, Participant to, String text) {
    messages.add(new Message(participants.indexOf(from), participants.indexOf(to), text));
    return this;
  }

  /** Adds work that a participant does by itself. */
  SequenceDiagram work(Participant participant, String text) {
    return message(participant, participant, text);
  }

  /** Adds an event that concerns all participants. */
  SequenceDiagram event(String text) {
    messages.add(new Message(NO_COLUMN, NO_COLUMN, text));
    return this;
  }

  String svg(Sources sources) {
    Drawing drawing = new Drawing(sources);
    int height = rowY(messages.size());
    for (int column = 0; column < participants.size(); column++) {
      drawColumn(drawing, column, height - MARGIN);
    }
    for (int row = 0; row < messages.size(); row++) {
      drawMessage(drawing, messages.get(row), rowY(row));
    }
    return drawing.svg(title, width(), height);
  }

  private int width() {
    return 2 * MARGIN + participants.size() * COLUMN_WIDTH;
  }

  private void drawColumn(Drawing drawing, int column, int bottom) {
    Participant participant = participants.get(column);
    int x = centerX(column);
    int width = COLUMN_WIDTH - MARGIN;
    boolean isOutside = participant.classes().isEmpty();
    drawing.box(isOutside ? "outside" : "part", x - width / 2, MARGIN, width, HEAD_HEIGHT);
    drawing.line("lifeline", x, MARGIN + HEAD_HEIGHT, x, bottom);
    if (isOutside) {
      drawing.text("title", x, MARGIN + HEAD_HEIGHT / 2 + 4, participant.place());
    } else {
      drawing.text("title", x, MARGIN + 17, participant.place());
      drawing.classNames(x, MARGIN + 33, participant.classes());
      drawing.text("dim", x, HEAD_HEIGHT, participant.loops());
    }
  }

  private void drawMessage(Drawing drawing, Message message, int y) {
    int from = centerX(message.from());
    int to = centerX(message.to());
    if (message.from() == NO_COLUMN) {
      drawing.box("marked", MARGIN, y - 18, width() - 2 * MARGIN, 22);
      drawing.text("title", width() / 2, y - 3, message.text());
    } else if (from == to) {
      drawing.line("arrow", from, y - 14, from + 16, y - 14, from + 16, y, from, y);
      drawing.text("label start", from + 22, y - 3, message.text());
    } else {
      drawing.line("arrow", from, y, to, y);
      drawing.text("label start", Math.min(from, to) + 10, y - 6, message.text());
    }
  }

  private static int centerX(int column) {
    return MARGIN + column * COLUMN_WIDTH + COLUMN_WIDTH / 2;
  }

  private static int rowY(int row) {
    return MARGIN + HEAD_HEIGHT + (row + 1) * ROW_HEIGHT;
  }
}
