package io.mycelium.runtime.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mycelium.api.ComponentId;
import io.mycelium.api.HttpRoutes;
import io.mycelium.runtime.port.HttpHeads;
import io.mycelium.runtime.port.StreamPort;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class HttpCallTest {
  private static final ComponentId APP = new ComponentId("app");
  private static final HttpHeads.Request PUT =
      new HttpHeads.Request("PUT", "/disk", Map.of(), Map.of(), "ada", HttpRoutes.Role.ADMIN);

  private final AtomicLong nanos = new AtomicLong();
  private final StreamExchange exchange =
      new StreamExchange(_ -> MemoryLink.pair().getFirst(), nanos::get);

  @Test
  void upload_longerThanTheTimeout_timesOutOnlyOnceItStalls() throws IOException {
    StreamPort handler = exchange.port(APP);
    long listener = handler.listen(StreamPort.Kind.HTTP);
    Pipe body = Pipe.open();
    try (Pipe.SinkChannel upload = body.sink();
        Pipe.SourceChannel source = body.source()) {
      var call =
          new FutureTask<>(
              () -> HttpCall.start(exchange, APP, PUT, Channels.newInputStream(source)));
      Thread.startVirtualThread(call);
      long stream = handler.accept(listener).orElseThrow().stream();

      for (int i = 0; i < 100; i++) {
        upload.write(ByteBuffer.allocate(1));
        assertThat(handler.read(stream, Duration.ofDays(1))).hasValue(new byte[1]);
        pass(HttpHeads.TIMEOUT.minusSeconds(1));
      }

      await()
          .atMost(Duration.ofSeconds(30))
          .until(
              () -> {
                pass(HttpHeads.TIMEOUT);
                return call.isDone();
              });
      assertThatThrownBy(call::get).hasMessageContaining("timed out after PT1M");
    }
  }

  private void pass(Duration time) {
    nanos.addAndGet(time.toNanos());
    exchange.sweep();
  }
}
