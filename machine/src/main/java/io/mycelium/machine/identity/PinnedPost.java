package io.mycelium.machine.identity;

import com.fasterxml.jackson.databind.DeserializationFeature;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.client.AuthorityPin;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.HttpsURLConnection;

/** Posts JSON to a node of the fleet whose certificate authority has this digest. */
public record PinnedPost(String authority) {
  private static final int CONNECT_LIMIT_MS = 4_000;
  private static final int ANSWER_LIMIT_MS = 10_000;
  private static final int MAX_ANSWER_BYTES = 4 << 20;

  /** A response of any status. */
  public record Answer(int status, String body) {
    /** Whether the request was carried out. */
    public boolean isOk() {
      return status == 200;
    }

    /** The body as a value; fields that a newer version has added are skipped. */
    public <T> T as(Class<T> type) throws IOException {
      return Json.MAPPER
          .readerFor(type)
          .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .readValue(body);
    }

    /** The message of a refusal. */
    public String message() throws IOException {
      return Json.MAPPER.readTree(body).findPath("message").asText("status " + status);
    }

    @Override
    public String toString() {
      return "Answer[%d]".formatted(status);
    }
  }

  /** Sends the value and waits for the response. */
  public Answer send(URI url, Object value) throws IOException {
    var connection = (HttpsURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
    try {
      connection.setSSLSocketFactory(AuthorityPin.context(authority).getSocketFactory());
      // The pin identifies the fleet, and any of its nodes may answer at any address.
      connection.setHostnameVerifier((_, session) -> session.isValid());
      connection.setConnectTimeout(CONNECT_LIMIT_MS);
      connection.setInstanceFollowRedirects(false);
      connection.setRequestMethod("POST");
      connection.setRequestProperty("Content-Type", "application/json");
      connection.setDoOutput(true);
      connection.setReadTimeout(ANSWER_LIMIT_MS);
      try (OutputStream out = connection.getOutputStream()) {
        out.write(Json.write(value).getBytes(StandardCharsets.UTF_8));
      }
      int status = connection.getResponseCode();
      try (InputStream in =
          status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
        byte[] body = in == null ? new byte[0] : in.readNBytes(MAX_ANSWER_BYTES);
        return new Answer(status, new String(body, StandardCharsets.UTF_8));
      }
    } finally {
      connection.disconnect();
    }
  }
}
