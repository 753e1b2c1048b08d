package io.mycelium.runtime.context;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.runtime.port.StreamPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SlotStreamTest {
  private static final Duration LIMIT = Duration.ofSeconds(1);

  @Test
  void message_afterTheReaderNoticedALostConnection_failsWithTheReason() {
    SlotStream stream = new SlotStream(new LostPort(), 1, LIMIT);
    assertThatThrownBy(() -> stream.readChunk(LIMIT)).hasMessage("lost");

    assertThatThrownBy(() -> stream.writeChunk(new byte[1]))
        .isInstanceOf(ClosedChannelException.class);
    assertThatThrownBy(() -> stream.writeMessage(new byte[1]))
        .isExactlyInstanceOf(IOException.class)
        .hasMessageContaining("the connection is closed");
  }

  private static final class LostPort implements StreamPort {
    @Override
    public long open(String node, Kind kind, String name) {
      return 1;
    }

    @Override
    public long listen(Kind kind) {
      return 2;
    }

    @Override
    public Optional<Accepted> accept(long listener) {
      return Optional.empty();
    }

    @Override
    public Optional<byte[]> read(long stream, Duration timeout) {
      throw new UncheckedIOException(new IOException("lost"));
    }

    @Override
    public void write(long stream, byte[] chunk, Duration timeout) {}

    @Override
    public void close(long handle, boolean finished) {}
  }
}
