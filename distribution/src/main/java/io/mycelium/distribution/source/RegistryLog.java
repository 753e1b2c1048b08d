package io.mycelium.distribution.source;

import io.mycelium.api.json.Json;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.source.HttpExchange.Request;
import io.mycelium.distribution.source.OciManifest.Blob;
import io.mycelium.distribution.source.RegistryAgreement.Proposal;
import io.mycelium.distribution.trust.PublicKeySet;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The tags of the release log in an OCI repository, which {@code
 * docs/reference/bundle-format.md#bundles-in-sources} specifies.
 *
 * <p>Each change of the log's file is a <i>part</i>, which is tagged with its offset and never
 * replaced. The <i>snapshot</i> is a beginning of that file, so that a reader needs few requests. A
 * late write can only make the snapshot shorter.
 */
record RegistryLog(WebSite site, HttpExchange exchange) implements RegistryAgreement.Tags {
  private static final String LOG_TYPE = "application/vnd.mycelium.releases";
  private static final String WRITER = "io.mycelium.writer";
  private static final Pattern OWN_TAG =
      Pattern.compile("releases\\.(claim|[0-9]+(\\.[0-9]+\\.[a-z]+)?)");
  private static final int MAX_REPEATS = 2;

  /** The first part is the longest: the root key and a statement, each with its length. */
  private static final int MAX_PART_BYTES = PublicKeySet.MAX_BYTES + SignedStatement.MAX_BYTES + 16;

  /** The tag of the part that begins at a byte of the log's file. */
  static String part(long offset) {
    return "releases." + offset;
  }

  /** The snapshot, or else the first part; empty if there is no log. */
  Optional<Blob> beginning() {
    return read(StatementFile.NAME).or(() -> read(part(0))).map(Proposal::file);
  }

  /**
   * The parts after the log's beginning, each fetched when the one before has been read.
   *
   * @param received is fed the bytes of the beginning before the first part is read
   */
  Parts partsAfter(Blob beginning, MessageDigest received) {
    return new Parts(this, beginning, received);
  }

  /** Streams the parts of a log. Closing it fetches no more of them. */
  static final class Parts extends InputStream {
    private final RegistryLog log;
    private final Blob beginning;
    private final MessageDigest received;
    private boolean isBeginningWhole;
    private long end;
    private InputStream current = InputStream.nullInputStream();

    private Parts(RegistryLog log, Blob beginning, MessageDigest received) {
      this.log = log;
      this.beginning = beginning;
      this.received = received;
      this.end = beginning.bytes();
    }

    /** The offset after the last part that was fetched. */
    long end() {
      return end;
    }

    @Override
    public int read() throws IOException {
      return current().read();
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      return current().read(target, offset, length);
    }

    private InputStream current() throws IOException {
      // Statements are not chained, so a gap before a part would go unnoticed.
      isBeginningWhole =
          isBeginningWhole || Digest.ofRaw(received.digest()).equals(beginning.digest());
      if (!isBeginningWhole) {
        throw new IOException("it does not have its digest " + beginning.digest());
      }
      if (current.available() == 0) {
        byte[] bytes = next();
        end += bytes.length;
        current = new ByteArrayInputStream(bytes);
      }
      return current;
    }

    /** Fails as a stream does, so that a reader keeps the statements that it has verified. */
    private byte[] next() throws IOException {
      try {
        return log.read(part(end)).map(Proposal::file).map(log::content).orElse(new byte[0]);
      } catch (SourceException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
  }

  private byte[] content(Blob part) {
    URI address = OciRepository.blob(site, part.digest());
    HttpResponse<InputStream> answer = exchange.send(Request.get(address, Map.of()));
    if (answer.statusCode() != 200) {
      throw exchange.refused(answer);
    }
    byte[] bytes = exchange.document(answer, MAX_PART_BYTES);
    if (!Blob.of(bytes).equals(part)) {
      throw new SourceException("%s does not have its digest".formatted(address));
    }
    return bytes;
  }

  /** A text that changes with the snapshot, if the registry tells one. */
  Optional<String> version() {
    HttpResponse<InputStream> answer = head(StatementFile.NAME);
    return answer.statusCode() == 200
        ? answer.headers().firstValue("Docker-Content-Digest")
        : Optional.empty();
  }

  /** Whether the registry says that no part follows at an offset. */
  boolean endsAt(long offset) {
    return head(part(offset)).statusCode() == 404;
  }

  /** Unlike a GET, this does not count as a pull. */
  private HttpResponse<InputStream> head(String tag) {
    HttpResponse<InputStream> answer = exchange.send(request("HEAD", tag));
    HttpExchange.discard(answer.body());
    return answer;
  }

  /** Whether the repository has other tags than those of the log, and no log. */
  boolean hasOnlyBundles() {
    return document(Request.get(site.resolve("tags/list"), Map.of()))
                .map(list -> list.get("tags"))
                .orElse(null)
            instanceof List<?> tags
        && !tags.stream().allMatch(tag -> OWN_TAG.matcher(String.valueOf(tag)).matches())
        && beginning().isEmpty();
  }

  @Override
  public Optional<Proposal> read(String tag) {
    return document(request("GET", tag)).map(manifest -> proposal(tag, manifest));
  }

  private Proposal proposal(String tag, Map<String, @Nullable Object> manifest) {
    Blob file =
        manifest.get("layers") instanceof List<?> layers && layers.size() == 1
            ? OciManifest.blob(LOG_TYPE, layers.getFirst())
            : null;
    if (file == null) {
      throw new SourceException(
          "%s is another artifact than a release log: name another repository"
              .formatted(address(tag)));
    }
    return new Proposal(
        file,
        manifest.get("annotations") instanceof Map<?, ?> annotations
                && annotations.get(WRITER) instanceof String writer
            ? writer
            : "");
  }

  @Override
  public void write(String tag, Proposal proposal) {
    byte[] manifest =
        OciManifest.ofOneFile(LOG_TYPE, proposal.file(), Map.of(WRITER, proposal.writer()));
    Map<String, String> type = Map.of("Content-Type", OciManifest.MEDIA_TYPE);
    Request request = new Request("PUT", address(tag), type, BodyPublishers.ofByteArray(manifest));
    var _ = OciRepository.require(exchange, exchange.sendOnce(request), 201);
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
}
