package io.raftlessons.emptypage.run;

/** The HTTP status and the text with which the store answers a request. */
record Answer(int status, String text) {
  static final Answer OK = new Answer(200, "ok");

  static Answer noValue(String key) {
    return new Answer(404, key + " has no value");
  }
}
