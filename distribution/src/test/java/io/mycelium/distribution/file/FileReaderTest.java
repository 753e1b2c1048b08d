package io.mycelium.distribution.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.source.SourceSession;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class FileReaderTest {
  private static final Duration FIRST_LIMIT = Duration.ofMillis(50);
  private static final StoredFile FILE = InlineFiles.identify(new byte[10]);

  private final FileReader reader = FileReader.unverified(FILE, 0, OutputStream.nullOutputStream());

  /** A peer that needs this long for the only chunk. */
  private record SlowPeer(Duration needs, CompletableFuture<Boolean> sent)
      implements Source, SourceSession {
    SlowPeer(Duration needs) {
      this(needs, new CompletableFuture<>());
    }

    @Override
    public SourceId id() {
      return new SourceId("slow");
    }

    @Override
    public SourceKind kind() {
      return SourceKind.PEER;
    }

    @Override
    public SourceSession session(ContentLayout layout) {
      return this;
    }

    @Override
    public ChunkSet available() {
      return ChunkSet.all(1);
    }

    @Override
    public void request(int chunk) {}

    @Override
    public void cancel(int chunk) {}

    @Override
    public Word next() {
      return new Word.Coming(0);
    }

    @Override
    public void fetch(int chunk, ByteBuffer target) {
      if (!sent.completeOnTimeout(true, needs.toMillis(), TimeUnit.MILLISECONDS).join()) {
        throw new SourceException("closed");
      }
      target.position(target.limit());
    }

    @Override
    public void close() {
      sent.complete(false);
    }
  }

  @Test
  void slowPeer_getsMoreTimeAfterEachTimeout_andASilentOneIsLeft() throws IOException {
    for (int tries = 0; tries < 3; tries++) {
      assertThatThrownBy(() -> reader.from(new SlowPeer(Duration.ofMinutes(1)), FIRST_LIMIT))
          .hasMessage("closed");
    }

    reader.from(new SlowPeer(FIRST_LIMIT.multipliedBy(5)), FIRST_LIMIT);

    assertThat(reader.isDone()).isTrue();
  }
}
