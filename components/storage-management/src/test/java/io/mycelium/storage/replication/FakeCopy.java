package io.mycelium.storage.replication;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.Pipe;
import java.util.Arrays;
import java.util.concurrent.Executor;

/** An NBD server of a byte array, which can be told to fail. */
final class FakeCopy {
  static final Executor THREADS = Thread::startVirtualThread;

  final byte[] content;
  final Link link;
  volatile int error;

  /** What runs at the other end of a channel. */
  interface Server {
    void serve(ByteChannel channel) throws IOException;
  }

  private record Duplex(Pipe.SourceChannel in, Pipe.SinkChannel out) implements ByteChannel {
    @Override
    public int read(ByteBuffer target) throws IOException {
      return in.read(target);
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
      return out.write(source);
    }

    @Override
    public boolean isOpen() {
      return in.isOpen();
    }

    @Override
    public void close() throws IOException {
      in.close();
      out.close();
    }
  }

  FakeCopy(byte[] content) throws IOException {
    this.content = content;
    this.link = Link.over(connect(this::serve), THREADS);
  }

  static ByteChannel connect(Server server) throws IOException {
    Pipe there = Pipe.open();
    Pipe back = Pipe.open();
    THREADS.execute(
        () -> {
          try (ByteChannel channel = new Duplex(there.source(), back.sink())) {
            server.serve(channel);
          } catch (IOException e) {
            // The client has closed its end.
          }
        });
    return new Duplex(back.source(), there.sink());
  }

  private void serve(ByteChannel channel) throws IOException {
    while (true) {
      ByteBuffer header = Wire.read(channel, Nbd.REQUEST_BYTES);
      int type = header.getShort(6);
      int offset = (int) header.getLong(16);
      int length = header.getInt(24);
      ByteBuffer payload = Wire.read(channel, type == Nbd.WRITE ? length : 0);
      if (error == 0 && type == Nbd.READ) {
        Wire.write(channel, Nbd.Reply.of(0).header(header.getLong(8)));
        Wire.write(channel, ByteBuffer.wrap(content, offset, length));
        continue;
      }
      if (error == 0) {
        Arrays.fill(content, offset, offset + length, (byte) 0);
        payload.get(content, offset, payload.remaining());
      }
      Wire.write(channel, Nbd.Reply.of(error).header(header.getLong(8)));
    }
  }
}
