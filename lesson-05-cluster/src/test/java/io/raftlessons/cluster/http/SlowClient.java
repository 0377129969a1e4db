package io.raftlessons.cluster.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;

/** A client that never finishes its request, but is never idle. */
public final class SlowClient {
  private static final int PAUSE_MILLIS = 50;
  private static final int MAX_BYTES = 160;

  private SlowClient() {}

  /**
   * Sends the beginning of a request, and then single bytes until the server answers.
   *
   * @return the JSON answer with its head; empty if the server does not answer within 8 seconds
   */
  public static String answerTo(Socket socket, String beginning) throws IOException {
    socket.getOutputStream().write(beginning.getBytes(US_ASCII));
    socket.setSoTimeout(PAUSE_MILLIS);
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    int sent = 0;
    while (sent < MAX_BYTES) {
      try {
        int next = socket.getInputStream().read();
        answer.write(next);
        if (next < 0 || next == '}') {
          break;
        }
        socket.setSoTimeout(30_000);
      } catch (SocketTimeoutException noAnswerYet) {
        socket.getOutputStream().write('a');
        sent++;
      }
    }
    return answer.toString(US_ASCII);
  }
}
