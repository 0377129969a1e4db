package io.raftlessons.substitutes.java.util.regex;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/** Methods of {@link Matcher} that TeaVM lacks. */
class MatcherMethods {
  public String replaceAll(Function<MatchResult, String> replacer) {
    Matcher matcher = ((Matcher) (Object) this).reset();
    StringBuffer text = new StringBuffer();
    while (matcher.find()) {
      matcher.appendReplacement(text, replacer.apply(matcher));
    }
    return matcher.appendTail(text).toString();
  }

  public Stream<MatchResult> results() {
    Matcher matcher = (Matcher) (Object) this;
    List<MatchResult> results = new ArrayList<>();
    while (matcher.find()) {
      results.add(matcher.toMatchResult());
    }
    return results.stream();
  }
}
