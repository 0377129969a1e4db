package io.raftlessons.emptypage.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.check.HarmStory;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Words;
import io.raftlessons.emptypage.why.CallLog.Call;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares the sentences of a story with the calls that were recorded while its script ran. */
final class StoryClaims {
  /** Ticks before the end in which a repetition must show: more than an election timeout. */
  private static final int RECENT_TICKS = 70;

  private static final Pattern TERM = Pattern.compile("term=(\\d+)");

  private final HarmStory harm;
  private final Story story;
  private final CallLog log;
  private final int lastMove;

  StoryClaims(HarmStory harm, CallLog log) {
    this.harm = harm;
    this.log = log;
    story = harm.story();
    lastMove = story.moves().size();
  }

  /** Fails at the first sentence that the calls contradict. */
  void check() {
    for (int move = 1; move <= lastMove; move++) {
      checkMove(move, story.moves().get(move - 1));
    }
    if (!story.lastMessages().isEmpty()) {
      String text = story.moves().get(lastMove - 1);
      checkLastMessages(text.substring(text.lastIndexOf('\n') + 1), story.lastMessages());
    }
    harm.summary().forEach(this::checkSummary);
    holds(
        String.join("\n", harm.lastState()),
        "s(\\d) (leads|does not lead)",
        said -> log.servers.get(number(said, 1)).isLeader() == said.group(2).equals("leads"));
    holds(
        String.join("\n", harm.lastState()),
        "s(\\d) is in the middle of a call",
        said ->
            named(inMove(lastMove), "throws")
                .anyMatch(call -> call.server() == number(said, 1) || call.server() < 0));
  }

  private void checkMove(int move, String text) {
    List<Call> calls = inMove(move);
    holds(
        text,
        "(?m)^s\\d < s\\d  [^;\n]+?(?= \\(the message|;|$)",
        said -> received(calls).contains(said.group()));
    holds(
        text,
        "(?m)^sends (.+)  (.+)",
        said ->
            Stream.of(said.group(1).split(" "))
                .allMatch(
                    to ->
                        named(calls, "send")
                            .anyMatch(
                                call ->
                                    to.equals("s" + call.number(0))
                                        && message(call).equals(said.group(2)))));
    holds(
        text,
        "s(\\d): (election timeout|heartbeat)",
        said ->
            named(calls, "send", number(said, 1))
                .limit(1)
                .allMatch(
                    call ->
                        message(call).startsWith("RequestVote ")
                            == said.group(2).equals("election timeout")));
    holds(
        text,
        "(?m)^s(\\d).*; (leads|steps down)$",
        said -> happens(calls, said.group(2), number(said, 1)));
    holds(
        text,
        "s(\\d) wins the election of term (\\d+)",
        said -> actsIn(calls, number(said, 1), number(said, 2)));
    holds(text, "s(\\d): crashes", said -> happens(calls, "start", number(said, 1)));
    holds(
        text,
        "(?m)^s(\\d).*; applies (\\d+:\\d+)",
        said -> applied(calls, number(said, 1)).contains(said.group(2)));
    holds(
        text,
        "answers c(\\d+) \"(\\w*)\"",
        said -> answers(calls).contains(said.group(1) + " " + said.group(2)));
    holds(
        text,
        "unreachable: (.+)",
        said -> calls.stream().noneMatch(call -> said.group(1).contains("s" + call.server())));
  }

  private void checkLastMessages(String heading, List<String> shown) {
    List<String> all = received(inMove(lastMove));
    List<String> recent = received(recentCalls());
    assertThat(all).as(heading).containsAll(shown);
    int kinds =
        holds(heading, "^The last messages are:$", said -> endsWith(all, shown))
            + holds(
                heading,
                "^Then this exchange repeats\\. (s\\d) (.+?)(, and (s\\d) sends .+)?:$",
                said -> {
                  String link = said.group(1) + " < " + shown.get(0).substring(5, 7);
                  String back = shown.get(0).substring(5, 7) + " < " + said.group(1);
                  List<String> replies = starting(recent, back + "  AppendEntriesReply");
                  return shown.stream().allMatch(one -> Collections.frequency(all, one) > 1)
                      && recent.containsAll(shown)
                      && shown.containsAll(starting(recent, link + "  AppendEntries "))
                      && (said.group(4) == null || link.endsWith(said.group(4)))
                      && said.group(2).equals(reaction(replies));
                })
            + holds(
                heading,
                "^Then one term follows another\\. These messages lead from term (\\d+) to term (\\d+):$",
                said ->
                    highestTerm(all.subList(0, all.size() - recent.size())) < highestTerm(recent)
                        && highestTerm(shown.subList(0, shown.size() - 1)) == number(said, 1)
                        && highestTerm(shown) == number(said, 2));
    assertThat(kinds).as("the number of checks for \"%s\"", heading).isEqualTo(1);
  }

  private static String reaction(List<String> replies) {
    long refusals = replies.stream().filter(reply -> reply.contains("refused")).count();
    if (replies.isEmpty()) {
      return "does not answer";
    } else if (refusals == 0) {
      return "accepts";
    }
    return refusals == replies.size() ? "refuses" : "accepts only some requests";
  }

  private void checkSummary(String sentence) {
    List<Call> calls = log.calls;
    long elections = named(calls, "leads").count();
    int kinds =
        holds(sentence, "^No server reports that it leads", said -> elections == 0)
            + holds(
                sentence,
                "^(After other elections, )?s\\d leads term",
                said -> {
                  int told =
                      holds(
                          sentence,
                          "s(\\d) leads term (\\d+)",
                          one ->
                              happens(calls, "leads", number(one, 1))
                                  && actsIn(calls, number(one, 1), number(one, 2)));
                  return (said.group(1) != null) == (told < elections);
                })
            + holds(
                sentence,
                "^No entry is applied before the harm",
                said -> named(calls, "apply").allMatch(call -> call.move() == lastMove))
            + holds(
                sentence,
                "^s(\\d) applies the (?:log up to the )?entry (\\d+:\\d+)",
                said -> applied(calls, number(said, 1)).contains(said.group(2)))
            + holds(
                sentence,
                "^The checker sees no broken rule before the harm",
                said -> harm.mistakeRule() == story.rule())
            + holds(
                sentence, "^The mistake shows in move (\\d+)", said -> number(said, 1) <= lastMove)
            + checkConsequence(sentence);
    assertThat(kinds).as("the number of checks for \"%s\"", sentence).isEqualTo(1);
  }

  /** Returns the number of checks that fit the sentence. */
  private int checkConsequence(String sentence) {
    List<Call> calls = log.calls;
    List<Call> last = inMove(lastMove);
    return holds(
            sentence,
            "^The group has two leaders at once: s(\\d) and s(\\d)",
            said -> leads(number(said, 1)) && leads(number(said, 2)))
        + holds(
            sentence,
            "^A term has two leaders: s(\\d) leads term \\d+, which s(\\d)",
            said -> leads(number(said, 1)) && happens(calls, "leads", number(said, 2)))
        + holds(
            sentence,
            "^An applied entry is lost: s(\\d) .* entry (\\d+:\\d+) .* which s(\\d)",
            said ->
                leads(number(said, 1)) && applied(calls, number(said, 3)).contains(said.group(2)))
        + holds(
            sentence,
            "^The state machines disagree: s(\\d) applies (\\S+) .* s(\\d) has applied (\\S+)",
            said ->
                applied(last, number(said, 1)).contains(said.group(2))
                    && applied(calls, number(said, 3)).contains(said.group(4)))
        + holds(
            sentence,
            "^A state machine gets an entry out of order: s(\\d) applies index (\\d+)",
            said -> !starting(applied(last, number(said, 1)), said.group(2) + ":").isEmpty())
        + holds(
            sentence,
            "^A state machine loses applied entries: s(\\d)",
            said -> happens(last, "restore", number(said, 1)))
        + holds(
            sentence,
            "^A server sends a wrong answer: s\\d answers \"(\\w*)\" to c(\\d+)",
            said ->
                endsWith(answers(last), List.of(said.group(2) + " " + said.group(1)))
                    && story.seen().contains("is lost") == losesAnswers("c" + said.group(2)))
        + holds(
            sentence,
            "^A server crashes",
            said ->
                named(last, "throws")
                    .anyMatch(
                        call -> sentence.contains(call.arguments().get(0).getClass().getName())))
        + holds(
            sentence,
            "^A majority can communicate",
            said -> 2 * named(last, "tick").map(Call::server).distinct().count() > story.voters())
        + holds(
            sentence,
            "^A saved log does not shrink: .* s(\\d) has saved no snapshot",
            said -> happens(last, "compact", number(said, 1)))
        + holds(
            sentence,
            "^The remaining voters never take over: s(\\d)",
            said -> leads(number(said, 1)));
  }

  /** Asserts a claim about each match of a pattern, and returns the number of matches. */
  private int holds(String text, String pattern, Predicate<MatchResult> claim) {
    List<MatchResult> matches = matches(text, pattern);
    for (MatchResult said : matches) {
      assertThat(claim.test(said))
          .withFailMessage(
              () ->
                  "The calls contradict \""
                      + said.group()
                      + "\" in:\n"
                      + String.join("\n", harm.lines()))
          .isTrue();
    }
    return matches.size();
  }

  private boolean leads(int server) {
    return log.servers.get(server).isLeader();
  }

  /** Returns whether the script loses the answer to the last request of a client. */
  private boolean losesAnswers(String client) {
    List<MatchResult> requests =
        matches(String.join("\n", story.script()), "(?m)^request(-lost)? s\\d " + client + " ");
    return !requests.isEmpty() && requests.get(requests.size() - 1).group(1) != null;
  }

  private List<Call> inMove(int move) {
    return log.calls.stream().filter(call -> call.move() == move).toList();
  }

  /** Returns the calls of the last {@link #RECENT_TICKS} ticks of the slowest clock. */
  private List<Call> recentCalls() {
    List<Call> calls = inMove(lastMove);
    Map<Integer, Integer> ticks = new HashMap<>();
    named(calls, "tick").forEach(call -> ticks.put(call.server(), 0));
    int first = calls.size();
    while (first > 0 && Collections.min(ticks.values()) < RECENT_TICKS) {
      Call call = calls.get(--first);
      if (call.method().equals("tick")) {
        ticks.merge(call.server(), 1, Integer::sum);
      }
    }
    return calls.subList(first, calls.size());
  }

  /** Returns whether a server sends a request of a candidate or a leader in a term. */
  private static boolean actsIn(List<Call> calls, int server, int term) {
    return named(calls, "send", server)
        .anyMatch(
            call -> message(call).matches("(RequestVote|AppendEntries) term=" + term + " .*"));
  }

  private static Stream<Call> named(List<Call> calls, String method) {
    return calls.stream().filter(call -> call.method().equals(method));
  }

  private static Stream<Call> named(List<Call> calls, String method, int server) {
    return named(calls, method).filter(call -> call.server() == server);
  }

  private static boolean happens(List<Call> calls, String method, int server) {
    return named(calls, method, server).findAny().isPresent();
  }

  private static List<String> received(List<Call> calls) {
    return named(calls, "receive")
        .map(call -> "s" + call.server() + " < s" + call.number(0) + "  " + message(call))
        .toList();
  }

  /** Returns the entries that a server applies, as "index:term". */
  private static List<String> applied(List<Call> calls, int server) {
    return named(calls, "apply", server)
        .map(call -> call.number(0) + ":" + ((Entry) call.arguments().get(1)).term())
        .toList();
  }

  /** Returns the answers of the stores, as "client value". */
  private static List<String> answers(List<Call> calls) {
    return named(calls, "answer")
        .map(call -> call.number(0) + " " + call.arguments().get(2))
        .toList();
  }

  private static String message(Call call) {
    return Words.message(call.arguments().get(1));
  }

  private static int highestTerm(List<String> messages) {
    return TERM.matcher(String.join("\n", messages))
        .results()
        .mapToInt(term -> number(term, 1))
        .max()
        .orElse(0);
  }

  private static List<String> starting(List<String> lines, String prefix) {
    return lines.stream().filter(line -> line.startsWith(prefix)).toList();
  }

  private static <T> boolean endsWith(List<T> all, List<T> end) {
    return all.size() >= end.size() && all.subList(all.size() - end.size(), all.size()).equals(end);
  }

  private static List<MatchResult> matches(String text, String pattern) {
    return Pattern.compile(pattern).matcher(text).results().toList();
  }

  private static int number(MatchResult said, int group) {
    return Integer.parseInt(said.group(group));
  }
}
