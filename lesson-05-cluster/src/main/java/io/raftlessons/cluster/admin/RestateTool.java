package io.raftlessons.cluster.admin;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.raftlessons.cluster.services.ServiceCallException;
import io.raftlessons.cluster.services.calls.ServiceCalls;
import io.raftlessons.cluster.services.machine.Invocation;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

/**
 * Answers what the command-line tool {@code restate} asks besides the routes of {@link
 * ServiceAdmin}. Thread-safe.
 *
 * <ul>
 *   <li>{@code GET /version}
 *   <li>{@code POST /query} with the SQL by which the tool selects the calls to cancel, kill, pause
 *       or resume, and counts those of a deployment that it removes. All other SQL is refused
 * </ul>
 */
final class RestateTool {
  private static final Pattern SELECTION =
      Pattern.compile(
          "SELECT id, target FROM sys_invocation_status WHERE (?:id = '([^']*)'|target LIKE '([^']*?)/?%').*",
          Pattern.DOTALL);

  private static final Pattern COUNT =
      Pattern.compile(".*COUNT\\(1\\).* pinned_deployment_id = '([^']*)'.*", Pattern.DOTALL);

  /** The server whose API this one follows, and the versions of this API. */
  private static final String VERSION =
      "{\"version\":\"1.7.0\",\"min_admin_api_version\":2,\"max_admin_api_version\":3,"
          + "\"ingress_endpoint\":null,\"features\":{\"vqueues\":false}}";

  private final ServiceCalls calls;

  RestateTool(ServiceCalls calls) {
    this.calls = calls;
  }

  void configure(JavalinConfig config) {
    config.routes.get("/version", ctx -> AdminServer.json(ctx, VERSION));
    config.routes.post("/query", this::query);
  }

  private void query(Context ctx) {
    String sql = ServiceAdmin.body(ctx).path("query").asString("");
    Matcher selection = SELECTION.matcher(sql);
    Matcher count = COUNT.matcher(sql);
    ArrayNode rows;
    if (selection.matches()) {
      boolean ended = sql.contains("status = 'completed'");
      String wanted = selection.group(1) == null ? selection.group(2) : selection.group(1);
      rows = selected(select(ended), wanted);
    } else if (count.matches()) {
      rows = counted(select(false), count.group(1));
    } else {
      throw new ServiceCallException(
          501,
          "this server does not understand SQL; 'cluster invocations' and GET /invocations show the"
              + " calls");
    }
    AdminServer.json(ctx, JsonMapper.shared().createObjectNode().set("rows", rows));
  }

  private static ArrayNode selected(List<Invocation> invocations, String wanted) {
    ArrayNode rows = JsonMapper.shared().createArrayNode();
    for (Invocation call : invocations) {
      if (call.id().equals(wanted) || (call.target() + "/").startsWith(wanted + "/")) {
        rows.addObject().put("id", call.id()).put("target", call.target());
      }
    }
    return rows;
  }

  private static ArrayNode counted(List<Invocation> invocations, String deployment) {
    ArrayNode rows = JsonMapper.shared().createArrayNode();
    invocations.stream()
        .map(Invocation::state)
        .filter(call -> call.getDeployment().equals(deployment))
        .collect(groupingBy(call -> List.of(call.getService(), call.getHandler()), counting()))
        .forEach(
            (handler, number) ->
                rows.addObject()
                    .put("service", handler.get(0))
                    .put("handler", handler.get(1))
                    .put("inv_count", number));
    return rows;
  }

  private List<Invocation> select(boolean ended) {
    return ServiceAdmin.await(
            calls.readAll(
                machine ->
                    ended ? machine.endedInvocations() : machine.invocations(Integer.MAX_VALUE)))
        .complete();
  }

  /** Removes the version of the API, with which the tool begins each path: {@code /v3/services}. */
  static final class VersionedPaths extends Handler.Wrapper {
    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
      HttpURI uri = request.getHttpURI();
      String path = String.valueOf(uri.getPath());
      return super.handle(
          path.matches("/v[23]/.*")
              ? Request.serveAs(request, HttpURI.build(uri).path(path.substring(3)).asImmutable())
              : request,
          response,
          callback);
    }
  }
}
