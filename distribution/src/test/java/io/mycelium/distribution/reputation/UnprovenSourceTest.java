package io.mycelium.distribution.reputation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.source.Source;
import io.mycelium.distribution.source.SourceId;
import io.mycelium.distribution.source.SourceKind;
import io.mycelium.distribution.source.SourceSession;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UnprovenSourceTest {
  private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);

  private final Asked asked = new Asked();
  private final SourceSession session =
      new UnprovenSource(asked).session(ContentLayout.of(Digest.of(new byte[0]), "x", List.of()));

  @Test
  void source_isAskedForAsManyAtOnceAsItHasDelivered() {
    IntStream.range(0, 8).forEach(session::request);
    assertThat(asked.chunks).containsExactly(0);
    session.fetch(0, NO_BYTES);
    assertThat(asked.chunks).containsExactly(0, 1);
    session.fetch(1, NO_BYTES);
    assertThat(asked.chunks).containsExactly(0, 1, 2, 3);
    session.fetch(2, NO_BYTES);
    assertThat(asked.chunks).containsExactly(0, 1, 2, 3, 4, 5);
  }

  @Test
  void chunk_thatIsTakenBackWhileItWaits_isNeverAskedFor() {
    IntStream.range(0, 3).forEach(session::request);
    session.cancel(1);
    session.fetch(0, NO_BYTES);
    assertThat(asked.chunks).containsExactly(0, 2);
  }

  @Test
  void chunk_thatIsTakenBackOnItsWay_makesRoomForTheNext() {
    IntStream.range(0, 2).forEach(session::request);
    session.cancel(0);
    assertThat(asked.chunks).containsExactly(0, 1);
  }

  /** Remembers what it was asked for. */
  private static final class Asked implements Source, SourceSession {
    private final List<Integer> chunks = new ArrayList<>();

    @Override
    public SourceId id() {
      return new SourceId("asked");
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
      return ChunkSet.none(0);
    }

    @Override
    public void request(int chunk) {
      chunks.add(chunk);
    }

    @Override
    public void cancel(int chunk) {}

    @Override
    public Word next() {
      throw new IllegalStateException("nobody listens");
    }

    @Override
    public void fetch(int chunk, ByteBuffer target) {}

    @Override
    public void close() {}
  }
}
