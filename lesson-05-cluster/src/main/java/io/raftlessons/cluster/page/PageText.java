package io.raftlessons.cluster.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;

/**
 * The text of the page, which contains its style and its scripts.
 *
 * @param policy the value of the header {@code Content-Security-Policy}
 */
record PageText(String html, String policy) {
  private static final List<String> SCRIPTS =
      List.of(
          "dom.js",
          "model.js",
          "banner.js",
          "nodes.js",
          "logs.js",
          "history.js",
          "events.js",
          "clients.js",
          "services.js",
          "stream.js",
          "drills.js",
          "page.js");

  static PageText read() {
    StringBuilder script = new StringBuilder("'use strict';\n");
    SCRIPTS.forEach(file -> script.append(file(file)));
    String html =
        file("page.html").replace("@STYLE@", file("page.css")).replace("@SCRIPT@", script);
    // The page may connect to all members, and their addresses can change while it is open. Only
    // the script with this hash runs, so no other one can use these connections.
    String policy =
        "default-src 'none'; style-src 'unsafe-inline'; img-src data:; connect-src http: https:;"
            + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'; script-src 'sha256-%s'"
                .formatted(hash(script.toString()));
    return new PageText(html, policy);
  }

  private static String file(String name) {
    try (InputStream in = PageText.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException("the program lacks " + name);
      }
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String hash(String script) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(script.getBytes(UTF_8));
      return Base64.getEncoder().encodeToString(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
