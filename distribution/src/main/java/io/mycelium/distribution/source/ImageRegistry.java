package io.mycelium.distribution.source;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.source.access.Login;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLException;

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

  /** With the default pauses, a download outlasts an outage of half a minute. */
  private static final int MAX_RECONNECTS = 7;

  private final HttpSettings settings;
  private final WebSite site;
  private final HttpExchange exchange;

  /**
   * Contacts no server yet.
   *
   * @param repository like {@code oci://registry/name} or {@code oci+http://registry/name}
   * @param ca a PEM file with further authorities
   * @param logins files of which the first with a login for the registry is used
   */
  public ImageRegistry(URI repository, Optional<Path> ca, List<Path> logins) {
    this(repository, ca, logins, HttpSettings.defaults());
  }

  ImageRegistry(URI repository, Optional<Path> ca, List<Path> logins, HttpSettings settings) {
    this.settings = settings;
    this.site = site(repository, ca, logins, settings, false);
    this.exchange = new HttpExchange(site, settings);
  }

  /** A repository as an author reaches it, with tokens that allow uploads if it {@code pushes}. */
  static WebSite site(
      URI repository, Optional<Path> ca, List<Path> logins, HttpSettings settings, boolean pushes) {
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
    return WebSite.open(
        base,
        new SourceSettings(repository, ca, login, Set.of(HostRules.ANY), Optional.empty()),
        settings,
        pushes,
        Optional.of(Authorities.usualAnd(ca, settings.environment())));
  }

  /** The digest that a tag has now, if the registry tells. Unlike a GET, this is no pull. */
  public Optional<Digest> digestOf(String tag) {
    HttpResponse<InputStream> response =
        exchange.send(
            new HttpExchange.Request(
                "HEAD",
                site.resolve("manifests/" + tag),
                Map.of("Accept", TYPES),
                BodyPublishers.noBody()));
    if (Retries.isTemporary(response.statusCode())) {
      throw exchange.refused(response);
    }
    HttpExchange.discard(response.body());
    return response
        .headers()
        .firstValue("Docker-Content-Digest")
        .filter(text -> response.statusCode() == 200 && text.matches("sha256:[0-9a-f]{64}"))
        .map(text -> Digest.ofHex(text.substring("sha256:".length())));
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
      HttpExchange.Answer answer = range(address, done, bytes - 1);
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

  /** Also asks again after 500 or without a connection, which the exchange takes as final. */
  private HttpExchange.Answer range(URI address, long first, long last) {
    for (int repeated = 0; ; repeated++) {
      try {
        return exchange.get(address, first, last);
      } catch (SourceException e) {
        boolean untrusted =
            e.getCause() instanceof SSLException tls
                && tls.getCause() instanceof CertificateException;
        boolean away = e.status() == 500 || (e.status() == 0 && e.isTemporary() && !untrusted);
        if (!away || repeated == MAX_RECONNECTS) {
          throw e;
        }
        exchange.backOff(address, e, repeated);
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
