package io.mycelium.distribution.source;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.source.access.Addresses;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The {@link StatementFile} beside the bundles of a folder, a web server or a registry.
 * Thread-safe.
 */
public final class LogSource implements AutoCloseable {
  /** A server that sends less than this in the time for an answer is given up. */
  private static final long MIN_BYTES = 16 << 10;

  /** The status with which a registry says that it has no log. */
  private static final int NO_LOG = 404;

  private final URI address;
  private final HttpSettings settings;
  private final @Nullable WebSite site;
  private final boolean isRegistry;

  /** The last file that {@link #readIfChanged} has read without a failure. */
  private volatile @Nullable Seen seen;

  /** A file's entity tag or a snapshot's digest, and the length of a registry's log. */
  private record Seen(String tag, long bytes) {}

  /** Judges the statements of a file, and throws to refuse them. */
  @FunctionalInterface
  public interface Reading {
    void of(StatementFile.Reader file) throws IOException;
  }

  @FunctionalInterface
  private interface Body {
    void read(InputStream in) throws IOException;
  }

  private LogSource(
      URI address, HttpSettings settings, @Nullable WebSite site, boolean isRegistry) {
    this.isRegistry = isRegistry;
    this.address = address;
    this.settings = settings;
    this.site = site;
  }

  /** The log of a source; empty for a Maven repository, which holds only bundles. */
  public static Optional<LogSource> of(SourceSettings source, HttpSettings settings) {
    URI base = source.address();
    return switch (String.valueOf(base.getScheme()).toLowerCase(Locale.ROOT)) {
      case "file" ->
          Optional.of(
              new LogSource(
                  Path.of(base).resolve(StatementFile.NAME).toUri(), settings, null, false));
      case "http", "https" -> {
        WebSite site = WebSite.open(base, source, settings);
        yield Optional.of(new LogSource(site.resolve(StatementFile.NAME), settings, site, false));
      }
      case OciRepository.SCHEME, OciRepository.PLAIN_SCHEME ->
          Optional.of(
              ofRegistry(base, settings, WebSite.open(OciRepository.base(base), source, settings)));
      default -> Optional.empty();
    };
  }

  static LogSource ofRegistry(URI address, HttpSettings settings, WebSite site) {
    return new LogSource(address, settings, site, true);
  }

  /** Whether a failure only says that this is a registry without a log, such as a mirror. */
  public boolean isOnlyForBundles(SourceException failure) {
    return isRegistry && failure.status() == NO_LOG;
  }

  /**
   * Reads the file. Blocks.
   *
   * @throws SourceException if it can't be read
   */
  public void read(Reading reading) {
    read(reading, false);
  }

  /** The same, but returns false at once if the server says that the last file is still current. */
  public boolean readIfChanged(Reading reading) {
    return read(reading, true);
  }

  private boolean read(Reading reading, boolean isFollowing) {
    try {
      Body body = in -> reading.of(new StatementFile.Reader(toString(), in));
      if (site != null) {
        HttpExchange exchange = new HttpExchange(site, settings);
        return isRegistry
            ? pull(new RegistryLog(site, exchange), body, isFollowing)
            : fetch(exchange, body, isFollowing);
      }
      try (InputStream in = Files.newInputStream(Path.of(address))) {
        body.read(in);
        return true;
      }
    } catch (IOException e) {
      throw new SourceException("%s can't be read: %s".formatted(this, e), e);
    }
  }

  private boolean pull(RegistryLog registry, Body body, boolean isFollowing) throws IOException {
    String version = isFollowing ? registry.version().orElse(null) : null;
    Seen before = seen;
    if (before != null && before.tag().equals(version) && registry.endsAt(before.bytes())) {
      return false;
    }
    OciManifest.Blob beginning =
        registry
            .beginning()
            .orElseThrow(
                () ->
                    SourceException.answered(
                        NO_LOG, "%s has no %s".formatted(this, StatementFile.NAME)));
    long bytes = pull(registry.site(), beginning, body);
    if (isFollowing) {
      seen = version == null ? null : new Seen(version, bytes);
    }
    return true;
  }

  /** Stores a registry's log from its beginning to its last part, unchecked. */
  void download(OciManifest.Blob beginning, Path target) throws IOException {
    try (OutputStream out = Files.newOutputStream(target)) {
      var _ = pull(Objects.requireNonNull(site), beginning, in -> in.transferTo(out));
    }
  }

  /** Returns the offset up to which the parts were read. */
  private long pull(WebSite registry, OciManifest.Blob beginning, Body body) throws IOException {
    HttpExchange exchange = new HttpExchange(registry, settings);
    MessageDigest received = Digest.sha256();
    RegistryLog.Parts parts = new RegistryLog(registry, exchange).partsAfter(beginning, received);
    URI blob = OciRepository.blob(registry, beginning.digest());
    receive(
        exchange,
        exchange.send(HttpExchange.Request.get(blob, Map.of())),
        in -> body.read(new SequenceInputStream(new DigestInputStream(in, received), parts)));
    return parts.end();
  }

  private boolean fetch(HttpExchange exchange, Body body, boolean isFollowing) throws IOException {
    Seen before = seen;
    String known = isFollowing && before != null ? before.tag() : null;
    // A cache on the way must not hold back a revocation.
    Map<String, String> headers =
        known == null
            ? Map.of("Cache-Control", "no-cache")
            : Map.of("Cache-Control", "no-cache", "If-None-Match", known);
    HttpResponse<InputStream> answer = exchange.send(HttpExchange.Request.get(address, headers));
    if (answer.statusCode() == 304 && known != null) {
      HttpExchange.discard(answer.body());
      return false;
    }
    receive(exchange, answer, body);
    if (isFollowing) {
      seen = answer.headers().firstValue("ETag").map(tag -> new Seen(tag, 0)).orElse(null);
    }
    return true;
  }

  private void receive(HttpExchange exchange, HttpResponse<InputStream> answer, Body body)
      throws IOException {
    if (answer.statusCode() != 200) {
      throw exchange.refused(answer);
    }
    CompletableFuture<Boolean> stalled = new CompletableFuture<>();
    watch(exchange, stalled);
    try (InputStream in = answer.body()) {
      body.read(in);
    } catch (IOException e) {
      throw stalled.getNow(false)
          ? new IOException(
              "less than %d bytes came within %s".formatted(MIN_BYTES, settings.answerTimeout()), e)
          : e;
    } finally {
      stalled.complete(false);
    }
  }

  /** Ends a body that stalls; the timeout of a request ends with the head of its answer. */
  private void watch(HttpExchange exchange, CompletableFuture<Boolean> stalled) {
    long before = exchange.receivedBytes();
    Duration limit = settings.answerTimeout();
    var _ =
        stalled
            .copy()
            .completeOnTimeout(true, limit.toMillis(), TimeUnit.MILLISECONDS)
            .thenAccept(
                isLate -> {
                  if (isLate && exchange.receivedBytes() - before >= MIN_BYTES) {
                    watch(exchange, stalled);
                  } else if (isLate && stalled.complete(true)) {
                    exchange.close();
                  }
                });
  }

  /** The file's address without secrets. */
  @Override
  public String toString() {
    return Addresses.shown(address);
  }

  /** Ends all requests. */
  @Override
  public void close() {
    if (site != null) {
      site.close();
    }
  }
}
