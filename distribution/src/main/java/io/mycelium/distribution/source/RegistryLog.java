package io.mycelium.distribution.source;

import io.mycelium.api.json.Json;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.source.HttpExchange.Request;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The tags of the release log and its lock in an OCI repository, which {@code
 * docs/reference/bundle-format.md#bundles-in-sources} specifies.
 */
record RegistryLog(WebSite site, HttpExchange exchange) implements RegistryLock.Tags {
  private static final String LOG_TYPE = "application/vnd.mycelium.releases";
  private static final String LOCK_TYPE = "application/vnd.mycelium.lock";
  private static final String HOLDER = "io.mycelium.holder";
  private static final int MAX_REPEATS = 2;

  /** The digest of the log's file; empty if there is no log. */
  Optional<Digest> file() {
    return manifest(StatementFile.NAME).map(this::fileOf);
  }

  private Digest fileOf(Map<String, @Nullable Object> manifest) {
    OciManifest.Blob file =
        manifest.get("layers") instanceof List<?> layers && layers.size() == 1
            ? OciManifest.blob(LOG_TYPE, layers.getFirst())
            : null;
    if (file == null) {
      throw new SourceException(
          "%s is another artifact than a release log: name another repository"
              .formatted(address(StatementFile.NAME)));
    }
    return file.digest();
  }

  /** A text that changes with the log, if the registry tells one. Unlike a GET, this is no pull. */
  Optional<String> version() {
    HttpResponse<InputStream> answer = exchange.send(request("HEAD", StatementFile.NAME));
    HttpExchange.discard(answer.body());
    return answer.statusCode() == 200
        ? answer.headers().firstValue("Docker-Content-Digest")
        : Optional.empty();
  }

  /** Makes an uploaded file the log. */
  void setFile(OciManifest.Blob file) {
    put(
        StatementFile.NAME,
        OciManifest.ofOneFile(LOG_TYPE, OciManifest.descriptor(LOG_TYPE, file), Map.of()));
  }

  /** Whether the repository has other tags than those of the lock, and no log. */
  boolean hasOnlyBundles() {
    Set<String> own = Set.of(RegistryLock.CLAIM, RegistryLock.LOCK);
    return document(Request.get(site.resolve("tags/list"), Map.of()))
                .map(list -> list.get("tags"))
                .orElse(null)
            instanceof List<?> tags
        && !own.containsAll(tags)
        && file().isEmpty();
  }

  @Override
  public String read(String tag) {
    return manifest(tag).map(fields -> fields.get("annotations")).orElse(null)
                instanceof Map<?, ?> annotations
            && annotations.get(HOLDER) instanceof String holder
        ? holder
        : RegistryLock.FREE;
  }

  @Override
  public void write(String tag, String text) {
    put(tag, OciManifest.ofOneFile(LOCK_TYPE, OciManifest.empty(), Map.of(HOLDER, text)));
  }

  private URI address(String tag) {
    return site.resolve("manifests/" + tag);
  }

  private Request request(String method, String tag) {
    // A cache on the way must not hold back a revocation.
    return new Request(
        method,
        address(tag),
        Map.of("Accept", OciManifest.MEDIA_TYPE, "Cache-Control", "no-cache"),
        BodyPublishers.noBody());
  }

  private Optional<Map<String, @Nullable Object>> manifest(String tag) {
    return document(request("GET", tag));
  }

  private Optional<Map<String, @Nullable Object>> document(Request request) {
    HttpResponse<InputStream> answer = exchange.send(request);
    // Some registries fail to read a tag while it is written.
    for (int repeated = 0; answer.statusCode() == 500 && repeated < MAX_REPEATS; repeated++) {
      exchange.backOff(request.target(), exchange.refused(answer), repeated);
      answer = exchange.send(request);
    }
    if (answer.statusCode() == 404) {
      HttpExchange.discard(answer.body());
      return Optional.empty();
    }
    if (answer.statusCode() != 200) {
      throw exchange.refused(answer);
    }
    try {
      return Optional.of(Json.object(exchange.document(answer, OciManifest.MAX_BYTES)));
    } catch (IllegalArgumentException e) {
      throw new SourceException(
          "%s sent no JSON: %s".formatted(request.target(), e.getMessage()), e);
    }
  }

  /** Is not repeated, since a late write could undo that of the next holder of the lock. */
  private void put(String tag, byte[] manifest) {
    Map<String, String> type = Map.of("Content-Type", OciManifest.MEDIA_TYPE);
    Request request = new Request("PUT", address(tag), type, BodyPublishers.ofByteArray(manifest));
    var _ = OciRepository.require(exchange, exchange.sendOnce(request), 201);
  }
}
