package io.mycelium.node.bundle;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceSession;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out which bundles the configured trusted sources have. */
final class SourceCopies {
  /** How long an offer, its absence and a failed verification are remembered. */
  private static final Duration MEMORY = Duration.ofDays(1);

  /** A source does not count if it takes longer than this, plus the time of its bytes. */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final long MIN_BYTES_PER_SECOND = 100_000;
  private static final Logger LOG = LoggerFactory.getLogger(SourceCopies.class);

  private record Offer(boolean isThere, Instant until) {}

  private final List<Source> sources;
  private final Predicate<Digest> hasOneRelease;
  private final Map<Digest, Offer> offers = new ConcurrentHashMap<>();

  /** The bundles whose last verification has failed, with the time of the next. */
  private final Map<Digest, Instant> unverified = new ConcurrentHashMap<>();

  /**
   * @param hasOneRelease whether only one release has a content. A source is asked by a release's
   *     name, so its answer says nothing about another release of the same content
   */
  SourceCopies(List<Source> sources, Predicate<Digest> hasOneRelease) {
    this.sources = sources;
    this.hasOneRelease = hasOneRelease;
  }

  private boolean counts(Digest root) {
    return !sources.isEmpty() && hasOneRelease.test(root);
  }

  /** Whether a source offered a bundle at the last {@link #lookUp}, or is still to be asked. */
  boolean mayOffer(Digest root) {
    Offer offer = offers.get(root);
    return counts(root) && !unverified.containsKey(root) && (offer == null || offer.isThere());
  }

  /** Asks the sources whether they offer a bundle, without reading it. Blocks. */
  void lookUp(ContentLayout layout, Instant now) {
    Offer offer = offers.get(layout.root());
    if (offer == null || !now.isBefore(offer.until())) {
      boolean isThere = anyConfirms(layout, PATIENCE, session -> session.available().isComplete());
      offers.put(layout.root(), new Offer(isThere, now.plus(MEMORY)));
    }
  }

  /** Whether {@link #verify} is worth a try. */
  boolean mayVerify(Digest root, Instant now) {
    return counts(root) && !now.isBefore(unverified.getOrDefault(root, Instant.MIN));
  }

  /** Whether a source delivers all of a bundle now, with its signed digests. Blocks. */
  boolean verify(ContentLayout layout, Instant now) {
    Duration limit = PATIENCE.plusSeconds(layout.contentBytes() / MIN_BYTES_PER_SECOND);
    boolean isIntact = anyConfirms(layout, limit, session -> delivers(session, layout));
    unverified.compute(layout.root(), (_, _) -> isIntact ? null : now.plus(MEMORY));
    return isIntact;
  }

  private boolean anyConfirms(
      ContentLayout layout, Duration limit, Predicate<SourceSession> question) {
    for (Source source : sources) {
      try (SourceSession session = source.session(layout)) {
        // A read from a file server that is away can't be interrupted, so it gets its own thread.
        if (CompletableFuture.supplyAsync(
                () -> question.test(session),
                Thread.ofPlatform().daemon().name("source-copies")::start)
            .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
            .join()) {
          return true;
        }
      } catch (CompletionException e) {
        LOG.info(
            "{} does not count as a copy of {}: {}", source.id(), layout.name(), e.getMessage());
      }
    }
    return false;
  }

  private static boolean delivers(SourceSession session, ContentLayout layout) {
    var _ = session.available();
    for (int chunk = 0; chunk < layout.chunkCount(); chunk++) {
      ContentLayout.Span span = layout.span(chunk);
      ByteBuffer bytes = ByteBuffer.allocate(span.lengthBytes());
      session.fetch(chunk, bytes);
      if (!Digest.of(bytes.array()).equals(span.digest())) {
        throw new SourceException("its chunk %d is damaged".formatted(chunk));
      }
    }
    return true;
  }
}
