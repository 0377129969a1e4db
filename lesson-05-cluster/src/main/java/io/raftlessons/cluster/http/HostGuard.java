package io.raftlessons.cluster.http;

import io.raftlessons.runtime.AllowedHosts;
import java.util.Optional;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Answers a request for a foreign host name with 403, and passes all other requests on. */
sealed class HostGuard extends Handler.Wrapper permits AccountGuard {
  private final AllowedHosts hosts;
  private final String source;

  /**
   * @param source the component that the error answers name in {@code source}
   */
  HostGuard(AllowedHosts hosts, String source) {
    this.hosts = hosts;
    this.source = source;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws Exception {
    // Jetty takes the authority from the header Host, or from an absolute URL in the request line.
    Optional<String> refusal = hosts.refusal(request.getHttpURI().getAuthority());
    if (refusal.isEmpty()) {
      return super.handle(request, response, callback);
    }
    refuse(response, callback, refusal.get());
    return true;
  }

  final void refuse(Response response, Callback callback, String reason) {
    response.setStatus(HttpStatus.FORBIDDEN_403);
    JettyErrors.write(response, callback, reason, source);
  }
}
