package io.raftlessons.emptypage.run;

/** Thrown if a request is refused, has no answer in time, or has two different answers. */
public final class RequestFailed extends Exception {
  private static final long serialVersionUID = 1L;

  public RequestFailed(String message) {
    super(message);
  }
}
