package io.raftlessons.cluster.http;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/**
 * Passes a request on only when its body has arrived. Servlets read with a blocking call, so a slow
 * client would otherwise occupy a thread.
 */
public final class BodyBuffer extends Handler.Wrapper {
  private final long maxBytes;
  private final String source;

  /**
   * @param maxBytes the longest body that the next handler accepts. A longer body is cut somewhere
   *     behind this limit, so the next handler must refuse or ignore it
   * @param source the component that error answers name in {@code source}
   */
  public BodyBuffer(long maxBytes, String source) {
    this.maxBytes = maxBytes;
    this.source = source;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    new Buffered(request, response, callback).fill();
    return true;
  }

  private final class Buffered extends Request.Wrapper {
    private final Response response;
    private final Callback callback;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();

    /** Number of bytes received, including those that were discarded. */
    private long received;

    /** Whether the next handler has read the body. */
    private boolean taken;

    Buffered(Request request, Response response, Callback callback) {
      super(request);
      this.response = response;
      this.callback = callback;
    }

    void fill() {
      // Read up to twice the limit, as the ingress does. Closing a connection with unread bytes
      // resets it, and the client would never see the error message.
      boolean last = getLength() > 2 * maxBytes;
      while (!last && received <= 2 * maxBytes) {
        Content.Chunk chunk = getWrapped().read();
        if (chunk == null) {
          getWrapped().demand(this::fill);
          return;
        }
        if (Content.Chunk.isFailure(chunk)) {
          refuse(chunk.getFailure() instanceof TimeoutException);
          return;
        }
        received += chunk.remaining();
        if (body.size() <= maxBytes) {
          body.writeBytes(BufferUtil.toArray(chunk.getByteBuffer()));
        }
        last = chunk.isLast();
        chunk.release();
      }
      passToHandler();
    }

    private void refuse(boolean slow) {
      response.setStatus(slow ? HttpStatus.REQUEST_TIMEOUT_408 : HttpStatus.BAD_REQUEST_400);
      response.getHeaders().put(HttpHeader.CONNECTION, "close");
      JettyErrors.write(
          response,
          callback,
          slow ? "the body arrived too slowly" : "the body ended early",
          source);
    }

    private void passToHandler() {
      try {
        if (!BodyBuffer.super.handle(this, response, callback)) {
          Response.writeError(this, response, callback, HttpStatus.NOT_FOUND_404);
        }
      } catch (Throwable e) {
        callback.failed(e);
      }
    }

    @Override
    public Content.Chunk read() {
      if (taken) {
        return Content.Chunk.EOF;
      }
      taken = true;
      return Content.Chunk.from(ByteBuffer.wrap(body.toByteArray()), true);
    }
  }
}
