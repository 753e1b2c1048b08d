package io.mycelium.distribution.source;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.source.access.Login;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** Reads the container images of one repository in a registry. The caller checks the digests. */
public final class ImageRegistry implements AutoCloseable {
  /** The longest index, manifest or configuration. */
  public static final int MAX_DOCUMENT_BYTES = OciManifest.MAX_BYTES;

  private static final String TYPES =
      String.join(
          ", ",
          "application/vnd.oci.image.index.v1+json",
          OciManifest.MEDIA_TYPE,
          "application/vnd.docker.distribution.manifest.list.v2+json",
          "application/vnd.docker.distribution.manifest.v2+json");
  private static final int BUFFER_BYTES = 256 << 10;

  private final HttpSettings settings = HttpSettings.defaults();
  private final WebSite site;
  private final HttpExchange exchange;

  /**
   * Contacts no server yet.
   *
   * @param repository like {@code oci://registry/name} or {@code oci+http://registry/name}
   * @param logins files of which the first with a login for the registry is used
   */
  public ImageRegistry(URI repository, Optional<Path> ca, List<Path> logins) {
    URI base = OciRepository.base(repository);
    Optional<Path> login =
        logins.stream()
            .filter(
                file ->
                    file.equals(logins.getLast())
                        || new Login(
                                base, Optional.of(file), Optional.empty(), settings.environment())
                            .read()
                            .isPresent())
            .findFirst();
    // Most public registries keep their layers and their token service on other hosts.
    this.site =
        WebSite.open(
            base,
            new SourceSettings(repository, ca, login, Set.of(HostRules.ANY), Optional.empty()),
            settings);
    this.exchange = new HttpExchange(site, settings);
  }

  /** The index or manifest with a tag or digest. */
  public byte[] manifest(String reference) {
    HttpResponse<InputStream> response =
        exchange.send(
            HttpExchange.Request.get(
                site.resolve("manifests/" + reference), Map.of("Accept", TYPES)));
    if (response.statusCode() != 200) {
      throw exchange.refused(response);
    }
    return exchange.document(response, MAX_DOCUMENT_BYTES);
  }

  /**
   * Downloads a blob, and resumes where the connection breaks or stalls.
   *
   * @param progress receives the bytes so far
   */
  public void download(Digest digest, long bytes, OutputStream out, LongConsumer progress)
      throws IOException {
    URI address = site.resolve("blobs/" + OciManifest.written(digest));
    byte[] buffer = new byte[BUFFER_BYTES];
    long done = 0;
    int fruitless = 0;
    while (done < bytes) {
      long before = done;
      HttpExchange.Answer answer = exchange.get(address, done, bytes - 1);
      try (InputStream body = answer.body()) {
        long at = answer.first();
        while (at < bytes) {
          // A server that ignores the range sends the known bytes again.
          int count = read(body, buffer, (at < done ? done : bytes) - at);
          if (count < 0) {
            break;
          }
          at += count;
          if (at > done) {
            out.write(buffer, 0, count);
            done = at;
            progress.accept(done);
          }
        }
      }
      if (done == before && ++fruitless > settings.maxRestarts()) {
        throw new SourceException(
            "%s broke off after %d of %d bytes: try again".formatted(address, done, bytes));
      }
    }
  }

  /** Negative if the body has ended, broken off or stalled. */
  private int read(InputStream body, byte[] buffer, long most) {
    CompletableFuture<Boolean> late =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, settings.answerTimeout().toMillis(), TimeUnit.MILLISECONDS);
    var _ =
        late.thenAccept(
            isLate -> {
              if (isLate) {
                HttpExchange.discard(body);
              }
            });
    try {
      return body.read(buffer, 0, (int) Math.min(buffer.length, most));
    } catch (IOException brokenOff) {
      return -1;
    } finally {
      late.complete(false);
    }
  }

  @Override
  public void close() {
    site.close();
  }
}
