package io.raftlessons.course.play;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/**
 * Limits the time for an answer, because the student's code may contain an endless loop.
 *
 * @param answers answers a request, as {@link PlayAnswers#answer} does
 * @param limit how long the servers may take for a play
 */
record TimedAnswers(UnaryOperator<String> answers, Duration limit)
    implements UnaryOperator<String> {
  @Override
  public String apply(String request) {
    FutureTask<String> answer = new FutureTask<>(() -> answers.apply(request));
    Thread thread = new Thread(answer, "servers");
    thread.setDaemon(true);
    thread.start();
    try {
      return answer.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return PlayAnswers.refused(
          "the servers did not finish this move within "
              + limit.toSeconds()
              + " s. Start ./lab play again");
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return PlayAnswers.refused("the server is stopping");
    }
  }
}
