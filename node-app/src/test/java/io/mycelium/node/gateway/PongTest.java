package io.mycelium.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.actors.node.Capacity;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.peer.Transport;
import io.mycelium.distribution.peer.Wire;
import io.mycelium.node.link.Connection;
import io.mycelium.node.link.Frame;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class PongTest {
  private static final int BACKLOG = 24;
  private static final NodeId WORKER = new NodeId("a".repeat(NodeId.LENGTH));

  private final Frame.Hello hello =
      new Frame.Hello("0.3.0", "w", "", "", 1, 1, "", new Capacity(1, 1, 1), 0);

  @Test
  void pong_afterOtherFrames_isLeftToTheWriter_andTheNextIsNot() throws IOException {
    List<Thread> writers = new CopyOnWriteArrayList<>();
    Wire wire =
        (Wire)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Wire.class},
                (_, method, _) ->
                    method.getName().equals("write") && writers.add(Thread.currentThread()));
    IntConsumer awaitWrites =
        count ->
            await()
                .until(
                    () ->
                        writers.size() == count
                            && writers.getFirst().getState() == Thread.State.WAITING);
    try (WorkerSession session =
        new WorkerSession(WORKER, hello, 1, new Connection(wire, () -> 0), _ -> {})) {
      assertThat(session.send(new Frame.Reply(1, new byte[1 << 20]))).isTrue();
      awaitWrites.accept(1);
      session.pong(Long.MAX_VALUE - 1);
      awaitWrites.accept(2);
      session.pong(Long.MAX_VALUE);

      Thread writer = writers.getFirst();
      assertThat(writers).containsExactly(writer, writer, Thread.currentThread());
    }
  }

  @Test
  @Timeout(60)
  void pong_toAWorkerThatDoesNotRead_neitherBlocks_norWaitsForTheWholeBacklog() throws IOException {
    try (ServerSocketChannel server =
            ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        SocketChannel socket = SocketChannel.open(server.getLocalAddress());
        Connection worker = new Connection(Transport.plain().client(socket), () -> 0);
        WorkerSession session =
            new WorkerSession(
                WORKER,
                hello,
                1,
                new Connection(Transport.plain().server(server.accept()), () -> 0),
                _ -> {})) {
      session.pong(1);
      assertThat(worker.read()).isEqualTo(new Frame.Pong(1));

      for (int number = 0; number < BACKLOG; number++) {
        assertThat(session.send(new Frame.Reply(number, new byte[1 << 20]))).isTrue();
      }
      await().until(() -> socket.socket().getInputStream().available() > 0);
      session.pong(2);

      List<Frame> frames = new ArrayList<>();
      while (frames.size() <= BACKLOG) {
        frames.add(worker.read());
      }
      assertThat(frames.indexOf(new Frame.Pong(2))).isBetween(1, BACKLOG - 1);
    }
  }
}
