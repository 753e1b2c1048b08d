package io.mycelium.distribution.peer;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.delta.OlderContent;
import io.mycelium.distribution.delta.OlderIndex;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceSession.Word;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A target for a fuzzer: the bytes that come over a connection, at the end or layer that the first
 * byte chooses. Whatever comes, it ends with an {@link IOException}.
 */
public final class WireFuzz {
  private static final int CHUNKS = 11;
  private static final int CHUNK_BYTES = 3;
  private static final int MAX_AHEAD = 8;
  private static final int MAX_FRAMES = 64;
  private static final Digest ROOT = Digest.of(new byte[0]);
  private static final ContentLayout LAYOUT =
      ContentLayout.of(
          ROOT,
          "fuzz-1.0.0",
          IntStream.range(0, CHUNKS)
              .mapToObj(chunk -> new ContentLayout.Piece(ROOT, CHUNK_BYTES))
              .toList());

  /** Two pieces of the older content, and one that has other bytes in its place. */
  private static final int ZEROS_BYTES = 1_200;

  private static final ContentLayout ZEROS =
      ContentLayout.of(
          ROOT,
          "zeros-1.0.0",
          Collections.nCopies(
              CHUNKS, new ContentLayout.Piece(Digest.of(new byte[ZEROS_BYTES]), ZEROS_BYTES)));

  /** Has 400 bytes of zero, which are one piece. */
  private static final OlderIndex OLDER =
      new OlderIndex(1 << 20, () -> List.of(new Zeros(400)), () -> 0);

  static {
    if (!OLDER.begin()) {
      throw new AssertionError("the older content is not used");
    }
  }

  /** An older content in memory. */
  private record Zeros(long contentBytes) implements OlderContent {
    @Override
    public void read(ByteBuffer target, long position) {
      target.put(new byte[target.remaining()]);
    }

    @Override
    public void close() {}
  }

  private WireFuzz() {}

  /** The signature that the fuzzer looks for. */
  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length > 0) {
      Wire wire = new Received(ByteBuffer.wrap(input, 1, input.length - 1));
      try {
        switch (input[0]) {
          case 0 -> serve(wire);
          case 2 -> unpack(wire);
          case 3 -> build(wire);
          default -> ask(wire);
        }
        throw new AssertionError("the input ended, and nobody noticed");
      } catch (IOException expected) {
        // The end of the input, or a refusal before.
      } catch (SourceException end) {
        if (!end.isWithoutPlace()) {
          throw end;
        }
      }
    }
  }

  private static void serve(Wire wire) throws IOException {
    Hello hello = Hello.decode(Frame.readFully(wire, ByteBuffer.allocate(Hello.BYTES)));
    if (!Hello.decode(hello.encode()).equals(hello)) {
      throw new AssertionError("a hello is not what it was written from: " + hello);
    }
    PeerRequests requests = new PeerRequests(wire, System::nanoTime, MAX_AHEAD, MAX_FRAMES);
    requests.run();
    if (requests.waiting() > MAX_AHEAD + 1) {
      throw new AssertionError(requests.waiting() + " requests wait");
    }
    throw new IOException("the requests ended");
  }

  private static void ask(Wire wire) throws IOException {
    PeerAnswers answers = new PeerAnswers(LAYOUT);
    ChunkSet has = answers.map(wire);
    has.stream().forEach(answers::expect);
    while (true) {
      switch (answers.next(wire, null)) {
        case Word.Coming(int chunk) -> {
          if (!has.has(chunk)) {
            throw new AssertionError("chunk %d came unasked".formatted(chunk));
          }
          PeerAnswers.fill(wire, ByteBuffer.allocate(CHUNK_BYTES));
        }
        case Word.Gained(ChunkSet chunks) -> {
          if (chunks.count() == 0 || has.stream().anyMatch(chunks::has)) {
            throw new AssertionError("%s are no news beside %s".formatted(chunks, has));
          }
        }
      }
    }
  }

  /** What a node asks for that has some of the bytes. */
  private static void build(Wire wire) throws IOException {
    PeerAnswers answers = new PeerAnswers(ZEROS);
    ChunkBuilder builder = new ChunkBuilder(ZEROS, OLDER, frame -> {}, answers::expect);
    answers.map(wire).stream().forEach(builder::request);
    while (true) {
      if (answers.next(wire, builder) instanceof Word.Coming(int chunk)) {
        ByteBuffer target = ByteBuffer.allocate(ZEROS_BYTES);
        if (!builder.give(chunk, target)) {
          PeerAnswers.fill(wire, target);
        } else if (!Digest.of(target.flip()).equals(ZEROS.span(chunk).digest())) {
          throw new AssertionError("chunk %d was built wrong".formatted(chunk));
        }
      }
    }
  }

  /** The blocks of a peer, which nobody has verified, go to a library in C. */
  private static void unpack(Wire wire) throws IOException {
    Wire blocks = new PackingTransport.Unpacking(wire);
    ByteBuffer content = ByteBuffer.allocate(PackingTransport.BLOCK_BYTES);
    while (blocks.read(content.clear()) >= 0) {}
    throw new IOException("the blocks ended");
  }

  /** What the other end has sent, in pieces of any length. */
  record Received(ByteBuffer bytes) implements Wire {
    @Override
    public int read(ByteBuffer target) {
      if (!bytes.hasRemaining()) {
        return -1;
      }
      int count = Math.min(7, Math.min(bytes.remaining(), target.remaining()));
      for (int i = 0; i < count; i++) {
        target.put(bytes.get());
      }
      return count;
    }

    @Override
    public void write(ByteBuffer ignored) {
      ignored.position(ignored.limit());
    }

    @Override
    public void write(FileChannel file, long position, long count) {
      throw new AssertionError("nothing is served");
    }

    @Override
    public void endOutput() {
      throw new AssertionError("nothing is served");
    }

    @Override
    public Optional<NodeId> provenPeer() {
      return Optional.empty();
    }

    @Override
    public void close() {
      bytes.position(bytes.limit());
    }
  }
}
