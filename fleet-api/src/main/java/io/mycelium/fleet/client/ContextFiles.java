package io.mycelium.fleet.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.RefusedException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Finds and reads the contexts that {@code mycelium login} stores. */
public final class ContextFiles {
  private ContextFiles() {}

  /** {@code $MYCELIUM_CONFIG}, or {@code ~/.config/mycelium}. */
  public static Path folder() {
    String set = System.getProperty("MYCELIUM_CONFIG", System.getenv("MYCELIUM_CONFIG"));
    return set == null || set.isBlank()
        ? Path.of(System.getProperty("user.home"), ".config", "mycelium")
        : Path.of(set);
  }

  /** A client of the fleet of a context. */
  static ApiClient client(Path folder, String name) {
    Path file = folder.resolve("contexts").resolve(name.toLowerCase(Locale.ROOT) + ".json");
    JsonNode context;
    try {
      context = Json.MAPPER.readTree(Files.readAllBytes(file));
    } catch (IOException e) {
      // The parser's message could quote the token.
      throw new RefusedException(
          "there is no readable context '%s' in %s; run 'mycelium login URL --token-file FILE'"
              .formatted(name, folder));
    }
    List<URI> nodes =
        context.path("urls").valueStream().map(url -> URI.create(url.asText())).toList();
    if (nodes.isEmpty()) {
      throw new RefusedException("%s names no node; log in again".formatted(file));
    }
    return ApiClient.ofAny(
        nodes, context.path("token").asText(), context.path("caDigest").asText());
  }
}
