package io.raftlessons.emptypage.archive.check;

import io.raftlessons.emptypage.archive.Archive.Snapshot;
import io.raftlessons.emptypage.archive.check.ArchiveEvent.Kind;
import io.raftlessons.emptypage.archive.check.ArchiveRun.Step;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Plays chosen runs of stage 8, for the check of a step. The rules of the stage judge each run, and
 * a method returns the story of the first run that breaks one.
 */
public final class ArchiveExperiments {
  /** The limit on the requests at which an event is tried, so that a check stays quick. */
  private static final int MAX_PLACES = 24;

  /**
   * The result of publishing snapshots without any fault.
   *
   * @param states all published states, one after the other
   * @param lastContent the content of the last write; "" if there was none
   * @param failure the exception that has ended a publish, or ""
   */
  public record Upload(
      String states, SortedMap<String, String> objects, String lastContent, String failure) {}

  private final Implementation implementation;
  private final ArchiveScript script;
  private final ArchiveTrials trials;
  private final Runnable beforeStory;
  private boolean rots;

  /**
   * Prepares the runs of a script.
   *
   * @param beforeStory runs before a failed run is played again for its story
   */
  public ArchiveExperiments(
      Implementation implementation, ArchiveScript script, Runnable beforeStory) {
    this.beforeStory = beforeStory;
    this.implementation = implementation;
    this.script = script;
    trials = new ArchiveTrials(implementation);
  }

  /** Lets each object rot in turn after each publish. */
  public ArchiveExperiments withRot() {
    rots = true;
    return this;
  }

  public Optional<Story> play(ArchiveEvent... events) {
    ArchivePlan plan = new ArchivePlan(script, List.of(events), rots);
    if (trials.run(plan, null).broken() == null) {
      return Optional.empty();
    }
    beforeStory.run();
    return Optional.of(trials.tell(plan));
  }

  /** Plays runs that each have one event, at one request of a publish after the other. */
  public Optional<Story> disturbPublish(Kind... kinds) {
    return disturb(true, kinds);
  }

  /** Plays runs that each have one event, at one request of a restore after the other. */
  public Optional<Story> disturbRestore(Kind... kinds) {
    return disturb(false, kinds);
  }

  private Optional<Story> disturb(boolean inPublish, Kind... kinds) {
    List<Step> steps = trials.run(new ArchivePlan(script, List.of(), false), null).steps;
    for (Kind kind : kinds) {
      int places = 0;
      for (int at = 0; at < steps.size() && places < MAX_PLACES; at++) {
        Step step = steps.get(at);
        if (step.isPublishing() == inPublish && kind.fits(step.request(), inPublish)) {
          places++;
          Optional<Story> story = play(new ArchiveEvent(kind, at));
          if (story.isPresent()) {
            return story;
          }
        }
      }
    }
    return Optional.empty();
  }

  /** Publishes the script's first snapshots, and calls no restore. */
  public Upload upload(int snapshots, Consumer<String> moves) {
    SortedMap<String, String> objects = new TreeMap<>();
    List<String> contents = new ArrayList<>(List.of(""));
    Function<BucketRequest, Object> bucket =
        request -> {
          if (request.hasContent()) {
            contents.add(request.content());
          }
          return request.apply(objects, script.pageSize());
        };
    ArchiveServer s0 =
        new ArchiveServer(implementation, Words.server(0), script.maxLength(), bucket);
    StringBuilder states = new StringBuilder();
    String failure = null;
    for (int i = 0; i < snapshots && failure == null; i++) {
      Snapshot snapshot = script.snapshot(script.indexes().get(i));
      moves.accept(
          "s0 publishes snapshot "
              + snapshot.index()
              + " with "
              + snapshot.state().length()
              + " characters.");
      states.append(snapshot.state());
      failure = s0.publish(snapshot).failure();
    }
    return new Upload(
        states.toString(),
        objects,
        contents.get(contents.size() - 1),
        failure == null ? "" : failure);
  }

  /** Returns whether a new server finds any snapshot after an upload. */
  public boolean isRestored(Upload upload) {
    return new ArchiveRestores(implementation, script)
        .from(upload.objects())
        .outcome()
        .restored()
        .isPresent();
  }
}
