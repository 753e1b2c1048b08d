package io.mycelium.distribution.peer;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceSession;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;

/** A peer that says what it is told to say, whatever it is asked. */
final class ScriptedPeer implements Closeable {
  private static final NodeId PEER = new NodeId("b".repeat(64));
  private static final Duration CONNECT = Duration.ofSeconds(5);

  private final ServerSocket listener;

  ScriptedPeer() throws IOException {
    listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  /** Answers one asker with these bytes and closes. */
  Thread answerWith(List<ByteBuffer> frames) {
    return Thread.startVirtualThread(
        () -> {
          try (Socket asker = listener.accept()) {
            asker.getInputStream().readNBytes(Hello.BYTES);
            for (ByteBuffer frame : frames) {
              byte[] bytes = new byte[frame.remaining()];
              frame.get(bytes);
              asker.getOutputStream().write(bytes);
            }
            asker.shutdownOutput();
            asker.getInputStream().readAllBytes();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  /** A session of somebody who connects to it. */
  SourceSession session(ContentLayout layout) {
    InetSocketAddress address =
        new InetSocketAddress(listener.getInetAddress(), listener.getLocalPort());
    TicketBook book = new TicketBook(new SecureRandom(), System::nanoTime, Duration.ofMinutes(1));
    return new P2PClient(
            new P2PClient.Offer(PEER, address, book.mint(layout.root(), TestPeer.ASKER)),
            TestPeer.ASKER,
            RateClass.NORMAL,
            new DearLink(),
            CONNECT)
        .session(layout);
  }

  /** Answers with these frames, of which one must end the session when chunk 0 is fetched. */
  void isRefused(SourceSession session, String why, List<ByteBuffer> frames)
      throws InterruptedException {
    Thread answering = answerWith(frames);
    try (session) {
      assertThatExceptionOfType(SourceException.class)
          .isThrownBy(
              () -> {
                session.available();
                TestPeer.fetch(session, 0, 100);
              })
          .withMessageContaining(why);
    }
    answering.join();
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
