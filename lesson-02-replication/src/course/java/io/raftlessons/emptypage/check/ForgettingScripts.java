package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.store.ShrinkableStore;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Tests a {@link ShrinkableStore}. These scripts are a part of stage 6, and also the check of the
 * step in which the store learns to forget. A script throws a {@link BrokenRule}.
 */
public final class ForgettingScripts {
  /** The number of sessions or keys with which a script measures the size of a snapshot. */
  private static final int MANY = 100;

  /** A store that has shrunk keeps so few of them that a new hash table orders them differently. */
  private static final int KEEPS_ONE_IN = 13;

  /** The moves of the servers before and after the stores forget something. */
  private record Setting(Consumer<StoreGroup> before, Consumer<StoreGroup> after) {}

  private static final List<Setting> SETTINGS =
      List.of(
          new Setting(group -> {}, group -> {}),
          new Setting(group -> {}, StoreGroup::changeLeader),
          new Setting(StoreGroup::restartLeader, StoreGroup::restartLeader),
          new Setting(StoreGroup::cutOffFollower, StoreGroup::changeLeader));

  /** The moves of a script, and the sentence of the rule that they test. */
  public record Script(String rule, Consumer<StoreGroup> moves) {}

  private ForgettingScripts() {}

  /** Returns each script in each setting, the simplest first. Each needs a new group. */
  public static List<Script> all() {
    List<Script> scripts = new ArrayList<>();
    scripts.add(
        new Script(Rule.PROPOSES_IN_REQUEST.sentence(), ForgettingScripts::proposesOnlyInRequest));
    for (Setting setting : SETTINGS) {
      scripts.add(
          new Script(
              Rule.DELETED_STAYS_DELETED.sentence(),
              group -> forgetsItsLastKeyAndSession(group, setting)));
      scripts.add(
          new Script(
              Rule.FORGETS_NOTHING_ELSE.sentence(),
              group -> keepsTheValueOfAnExpiredSession(group, setting)));
      scripts.add(
          new Script(
              Rule.FORGETS_NOTHING_ELSE.sentence(),
              group -> keepsTheSessionsOfADeletedKey(group, setting)));
      scripts.add(
          new Script(
              Rule.FORGETS_NOTHING_ELSE.sentence(), group -> keepsOtherSessions(group, setting)));
      scripts.add(
          new Script(
              Rule.FORGETS_NOTHING_ELSE.sentence(), group -> keepsOtherKeys(group, setting)));
      scripts.add(
          new Script(Rule.STORE_SHRINKS.sentence(), group -> freesSessions(group, setting)));
      scripts.add(new Script(Rule.STORE_SHRINKS.sentence(), group -> freesKeys(group, setting)));
    }
    scripts.add(
        new Script(
            Rule.EQUAL_SNAPSHOTS.sentence(), ForgettingScripts::equalsItsCopyAfterShrinking));
    return scripts;
  }

  /** Returns the verdict of a stage, given that of its walks. */
  static Verdict complete(Implementation implementation, Verdict ofWalks) {
    if (!ofWalks.goal().hasStore() || !ofWalks.passed()) {
      return ofWalks;
    }
    List<Script> scripts = all();
    List<Story> stories = new ArrayList<>();
    for (Script script : scripts) {
      play(implementation, group -> playIfItForgets(group, script)).ifPresent(stories::add);
    }
    if (stories.isEmpty()) {
      play(implementation, ForgettingScripts::equalsItsCopy).ifPresent(stories::add);
    }
    if (stories.isEmpty()) {
      return ofWalks;
    }
    int work = 100 * (scripts.size() - stories.size()) / scripts.size();
    boolean isSafe = stories.stream().noneMatch(story -> story.rule().kind() == Rule.Kind.SAFETY);
    Credit credit = new Credit(work, 100, 100, List.of("forgetting"), isSafe);
    return new Verdict(ofWalks.goal(), Optional.of(stories.get(0)), credit);
  }

  private static void playIfItForgets(StoreGroup group, Script script) {
    if (group.canForget()) {
      script.moves().accept(group);
    }
  }

  private static Optional<Story> play(Implementation implementation, Consumer<StoreGroup> script) {
    List<String> moves = new ArrayList<>();
    try {
      script.accept(new StoreGroup(implementation, moves::add));
      return Optional.empty();
    } catch (BrokenRule broken) {
      String legend =
          "s0 and s1 run your store, and the checker plays their Raft. \"c1 #2\" is a client and the number of its request.";
      return Optional.of(Story.ofTrial(broken, List.of(legend), moves, List.of()));
    }
  }

  /** A store that holds back the second command must propose it later, which the group reports. */
  private static void proposesOnlyInRequest(StoreGroup group) {
    group.send(new Request(1, 1, "PUT", "a", "x"));
    group.send(new Request(2, 1, "PUT", "b", "y"));
    group.commit();
  }

  private static void forgetsItsLastKeyAndSession(StoreGroup group, Setting setting) {
    group.serve(new Request(1, 1, "PUT", "k", "x"));
    setting.before().accept(group);
    delete(group, new Request(1, 2, "PUT", "k", ""));
    group.removeSession(1);
    setting.after().accept(group);
    expect(group, group.newGet("k"), "", Rule.DELETED_STAYS_DELETED);
  }

  private static void keepsTheValueOfAnExpiredSession(StoreGroup group, Setting setting) {
    group.serve(new Request(2, 1, "PUT", "2", "x"));
    setting.before().accept(group);
    group.removeSession(2);
    group.removeSession(3); // A session can expire before its first command.
    setting.after().accept(group);
    expectKept(group, new Request(1, 1, "APPEND", "2", "y"), "xy");
  }

  private static void keepsTheSessionsOfADeletedKey(StoreGroup group, Setting setting) {
    Request append = new Request(1, 1, "APPEND", "1", "x");
    Request deletion = new Request(2, 1, "PUT", "1", "");
    group.serve(append);
    setting.before().accept(group);
    delete(group, deletion);
    setting.after().accept(group);
    expect(group, new Request(3, 1, "APPEND", "1", "y"), "y", Rule.DELETED_STAYS_DELETED);
    expectKept(group, append, "x");
    expectKept(group, deletion, "");
    group.restartLeader();
    expectKept(group, group.newGet("1"), "y");
  }

  /** The other ids are lower and higher than 2, and begin and end with that digit. */
  private static void keepsOtherSessions(StoreGroup group, Setting setting) {
    Request first = new Request(1, 1, "APPEND", "k", "a");
    Request last = new Request(22, 2, "APPEND", "k", "d");
    group.serve(first);
    group.serve(new Request(2, 1, "APPEND", "k", "b"));
    group.serve(new Request(22, 1, "APPEND", "k", "c"));
    group.serve(last);
    setting.before().accept(group);
    group.removeSession(2);
    group.removeSession(3);
    setting.after().accept(group);
    expectKept(group, first, "a");
    expectKept(group, last, "abcd");
    expectKept(group, group.newGet("k"), "abcd");
  }

  /** The other keys sort before and after "k", resemble it, and have it as their value. */
  private static void keepsOtherKeys(StoreGroup group, Setting setting) {
    group.serve(new Request(1, 1, "PUT", "K", "k"));
    group.serve(new Request(1, 2, "PUT", "k", "x"));
    group.serve(new Request(1, 3, "PUT", "kk", "k"));
    setting.before().accept(group);
    delete(group, new Request(1, 4, "PUT", "k", ""));
    setting.after().accept(group);
    expectKept(group, group.newGet("K"), "k");
    expectKept(group, group.newGet("kk"), "k");
    expect(group, group.newGet("k"), "", Rule.DELETED_STAYS_DELETED);
  }

  private static void freesSessions(StoreGroup group, Setting setting) {
    group.serve(new Request(1, 1, "PUT", "k", "x"));
    int size = group.snapshot().length();
    repeat(
        group,
        "new clients PUT the same value twice.",
        i -> {
          group.serve(new Request(1_000 + i, 1, "PUT", "k", "x"));
          group.serve(new Request(1_000 + i, 2, "PUT", "k", "x"));
        });
    setting.before().accept(group);
    group.snapshot(); // A store may keep this text, but only until its state changes.
    repeat(
        group, "calls of removeSession end their sessions.", i -> group.removeSession(1_000 + i));
    setting.after().accept(group);
    expectSize(group, size, "sessions");
  }

  private static void freesKeys(StoreGroup group, Setting setting) {
    group.serve(new Request(1, 1, "PUT", "k", "x"));
    int size = group.snapshot().length();
    repeat(
        group,
        "requests of c2 write new keys.",
        i -> group.serve(new Request(2, i, "PUT", "k" + i, "x")));
    setting.before().accept(group);
    repeat(
        group,
        "requests of c2 PUT \"\" into these keys.",
        i -> group.serve(new Request(2, MANY + i, "PUT", "k" + i, "")));
    group.removeSession(2);
    group.snapshot();
    repeat(group, "calls of removeKey delete these keys.", i -> group.removeKey("k" + i));
    setting.after().accept(group);
    expectSize(group, size, "keys");
  }

  /** Tests any store, also one that cannot forget. */
  public static void equalsItsCopy(StoreGroup group) {
    grow(group);
    group.compareWithRestoredCopy();
  }

  private static void equalsItsCopyAfterShrinking(StoreGroup group) {
    grow(group);
    group.inOneMove(
        "Most of these keys are deleted, and most of these sessions expire.",
        () -> {
          for (int i = 1; i <= MANY; i++) {
            if (i % KEEPS_ONE_IN != 0) {
              delete(group, new Request(1_000 + i, 2, "PUT", "k" + i, ""));
              group.removeSession(1_000 + i);
            }
          }
        });
    group.compareWithRestoredCopy();
  }

  private static void grow(StoreGroup group) {
    repeat(
        group,
        "new clients each PUT a new key.",
        i -> group.serve(new Request(1_000 + i, 1, "PUT", "k" + i, "x")));
  }

  private static void repeat(StoreGroup group, String line, IntConsumer move) {
    group.inOneMove(
        MANY + " " + line,
        () -> {
          for (int i = 1; i <= MANY; i++) {
            move.accept(i);
          }
        });
  }

  private static void delete(StoreGroup group, Request emptyPut) {
    group.serve(emptyPut);
    group.removeKey(emptyPut.key());
  }

  private static void expectKept(StoreGroup group, Request request, String answer) {
    expect(group, request, answer, Rule.FORGETS_NOTHING_ELSE);
  }

  private static void expect(StoreGroup group, Request request, String answer, Rule rule) {
    group.serve(request);
    if (!group.answerTo(request).equals(Optional.of(answer))) {
      throw rule.broken("%s The answer must be \"%s\".", group.answerInWords(request), answer);
    }
  }

  /** Tolerates counters that have grown, but not one character for each forgotten item. */
  private static void expectSize(StoreGroup group, int firstSize, String items) {
    int size = group.snapshot().length();
    if (size >= firstSize + MANY) {
      throw Rule.STORE_SHRINKS.broken(
          "The last snapshot has %s characters, and the first one had %s. The store still holds the %s.",
          size, firstSize, items);
    }
  }
}
