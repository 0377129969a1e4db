package io.raftlessons.cluster.http;

import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.security.AllowedAccounts;
import io.raftlessons.runtime.AllowedHosts;
import java.util.Optional;
import java.util.Set;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Answers the requests of another account with 403, and checks the host name of the others. */
final class AccountGuard extends HostGuard {
  /** The paths for monitors, which often have an account of their own. */
  private static final Set<String> OPEN_AT_ADMIN = Set.of("/health", "/metrics");

  /** The name of the attribute in which a connection keeps its {@link Verdict}. */
  private static final String VERDICT = AccountGuard.class.getName();

  /**
   * @param refusal why the connection is refused; empty if it is served
   */
  private record Verdict(Optional<String> refusal) {}

  private final AllowedAccounts accounts;
  private final String source;
  private final Set<String> open;

  /**
   * @param source the label of the port, which the error answers name in {@code source}
   */
  AccountGuard(AllowedAccounts accounts, AllowedHosts hosts, String source) {
    super(hosts, source);
    this.accounts = accounts;
    this.source = source;
    open = source.equals(Settings.Listener.ADMIN.label()) ? OPEN_AT_ADMIN : Set.of();
  }

  /**
   * Checks each connection when it opens, because its client may close it right after a request.
   */
  @Override
  protected void doStart() throws Exception {
    for (Connector connector : getServer().getConnectors()) {
      connector.addEventListener(
          new Connection.Listener() {
            @Override
            public void onOpened(Connection opened) {
              check((ConnectionMetaData) opened);
            }
          });
    }
    super.doStart();
  }

  private void check(ConnectionMetaData connection) {
    Optional<String> refusal =
        accounts.refusal(connection.getLocalSocketAddress(), connection.getRemoteSocketAddress());
    connection.setAttribute(VERDICT, new Verdict(refusal));
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws Exception {
    Optional<String> refusal =
        ((Verdict) request.getConnectionMetaData().getAttribute(VERDICT)).refusal();
    String path = request.getHttpURI().getPath();
    if (refusal.isEmpty() || (path != null && open.contains(path))) {
      return super.handle(request, response, callback);
    }
    accounts.logRefusal(source, refusal.get());
    refuse(response, callback, refusal.get());
    return true;
  }
}
