package io.raftlessons.cluster.http;

import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;

/**
 * Writes errors that Jetty itself detects, before or after the handlers run, in the same JSON form
 * as all other errors.
 */
public final class JettyErrors extends ErrorHandler {
  private final String source;

  /**
   * @param source the component that the error answers name in {@code source}
   */
  public JettyErrors(String source) {
    this.source = source;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    write(response, callback, message(request, response.getStatus()), source);
    return true;
  }

  private static String message(Request request, int status) {
    String name = HttpStatus.getMessage(status);
    if (status != HttpStatus.URI_TOO_LONG_414
        && status != HttpStatus.REQUEST_HEADER_FIELDS_TOO_LARGE_431) {
      return name;
    }
    ConnectionMetaData connection = request.getConnectionMetaData();
    String limit = connection.getHttpConfiguration().getRequestHeaderSize() + " bytes";
    if (connection.getConnection() instanceof AdmittedConnection) {
      limit += " or " + AdmittedConnection.MAX_FIELDS + " fields";
    }
    return name + ": the path and the headers have more than " + limit + ". Shorten them";
  }

  /** Writes an error with the status that the response already has. */
  public static void write(Response response, Callback callback, String message, String source) {
    response
        .getHeaders()
        .put(HttpHeader.CONTENT_TYPE, "application/json")
        .put(HttpHeader.CACHE_CONTROL, "no-store");
    Content.Sink.write(
        response, true, ErrorJson.of(response.getStatus(), message, source), callback);
  }
}
