package io.mycelium.cli.security;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Reads the files that these commands take, and sends them to {@code security-services}. */
final class Documents {

  static final String ROUTES = "/components/" + Protocol.POLICY_ENGINE;

  /** The largest policy, saved as UTF-32 with a byte order mark. */
  private static final int MAX_BYTES = 4 * (Protocol.MAX_POLICY_BYTES + 1);

  private Documents() {}

  /** The text of a file, or of standard input for {@code -}, with plain line ends. */
  static String read(Path file) {
    try (InputStream in = file.toString().equals("-") ? System.in : Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new RefusedException(
            "%s is too large: the limit is %d bytes".formatted(file, Protocol.MAX_POLICY_BYTES));
      }
      String text = TextFile.decode(bytes, file).replace("\r\n", "\n");
      if (text.contains("PRIVATE KEY-----")) {
        throw new RefusedException(
            "%s contains a private key, and was not sent; give a file without it".formatted(file));
      }
      return text;
    } catch (IOException e) {
      throw new RefusedException(
          "%s can't be read as text: %s".formatted(file, RefusedException.reason(e)), e);
    }
  }

  static JsonNode post(ApiClient client, String route, Map<String, ?> fields) {
    return client.post(
        ROUTES + route, "application/json", Json.write(fields).getBytes(StandardCharsets.UTF_8));
  }
}
