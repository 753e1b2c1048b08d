package io.mycelium.node.bundle;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceSession;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out which bundles the configured trusted sources have, and remembers each answer a day. */
final class SourceCopies {
  private static final Duration MEMORY = Duration.ofDays(1);

  /** A source that takes longer for one chunk does not count. */
  private static final Duration CHUNK_LIMIT = Duration.ofMinutes(2);

  private static final Logger LOG = LoggerFactory.getLogger(SourceCopies.class);

  private record Answer(boolean isThere, Instant until) {}

  private final List<Source> sources;
  private final Map<Digest, Answer> offered = new ConcurrentHashMap<>();
  private final Map<Digest, Answer> intact = new ConcurrentHashMap<>();

  SourceCopies(List<Source> sources) {
    this.sources = sources;
  }

  /** Whether a source offered a bundle at the last {@link #lookUp}, or is still to be asked. */
  boolean mayOffer(Digest root) {
    Answer answer = offered.get(root);
    return answer == null ? !sources.isEmpty() : answer.isThere();
  }

  /** Asks the sources whether they offer a bundle, without reading it. Blocks. */
  void lookUp(ContentLayout layout, Instant now) {
    var _ = ask(offered, layout, now, session -> session.available().isComplete());
  }

  /** False if {@link #verify} would answer no from memory. */
  boolean mayVerify(Digest root, Instant now) {
    Answer answer = intact.get(root);
    return !sources.isEmpty()
        && (answer == null || answer.isThere() || !now.isBefore(answer.until()));
  }

  /** Whether a source has delivered all of a bundle with its signed digests. Blocks. */
  boolean verify(ContentLayout layout, Instant now) {
    return ask(intact, layout, now, session -> delivers(session, layout));
  }

  private boolean ask(
      Map<Digest, Answer> answers,
      ContentLayout layout,
      Instant now,
      Predicate<SourceSession> question) {
    Answer answer = answers.get(layout.root());
    if (answer == null || !now.isBefore(answer.until())) {
      boolean isThere = sources.stream().anyMatch(source -> confirms(source, layout, question));
      answer = new Answer(isThere, now.plus(MEMORY));
      answers.put(layout.root(), answer);
    }
    return answer.isThere();
  }

  private static boolean confirms(
      Source source, ContentLayout layout, Predicate<SourceSession> question) {
    try (SourceSession session = source.session(layout)) {
      return question.test(session);
    } catch (SourceException e) {
      LOG.info("{} does not count as a copy of {}: {}", source.id(), layout.name(), e.getMessage());
      return false;
    }
  }

  private static boolean delivers(SourceSession session, ContentLayout layout) {
    var _ = session.available();
    ByteBuffer bytes = ByteBuffer.allocate(layout.longestChunkBytes());
    for (int chunk = 0; chunk < layout.chunkCount(); chunk++) {
      ContentLayout.Span span = layout.span(chunk);
      CompletableFuture<Void> late =
          new CompletableFuture<Void>()
              .completeOnTimeout(null, CHUNK_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
      var _ = late.thenRun(session::close);
      try {
        session.fetch(chunk, bytes.clear().limit(span.lengthBytes()));
      } finally {
        late.cancel(false);
      }
      if (!Digest.of(Arrays.copyOf(bytes.array(), span.lengthBytes())).equals(span.digest())) {
        throw new SourceException("its chunk %d is damaged".formatted(chunk));
      }
    }
    return true;
  }
}
