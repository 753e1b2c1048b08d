package io.mycelium.node;

import static io.mycelium.node.FuzzInput.check;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mycelium.actors.spore.CardCodec;
import io.mycelium.actors.spore.CardRefusedException;
import io.mycelium.api.NodeId;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.peer.Wire;
import io.mycelium.node.link.CallbackRef;
import io.mycelium.node.link.Connection;
import io.mycelium.node.link.Frame;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.runtime.port.SlotPorts;
import io.mycelium.runtime.services.PortCalls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A target for a fuzzer: what comes over a worker's link. Each part is a name, a space and bytes.
 * The name is one of {@link LinkSamples#types}, {@code FACILITY.method} for the arguments of a
 * call, {@code card} for the payload of a card, or {@code raw} for bytes between frames.
 */
public final class LinkFuzz {
  private static final Map<String, Class<?>> TYPES = LinkSamples.types();

  private LinkFuzz() {}

  /** The signature that the fuzzer looks for. */
  public static void fuzzerTestOneInput(byte[] input) {
    ByteArrayOutputStream stream = new ByteArrayOutputStream();
    List<String> frames = new ArrayList<>();
    boolean isFramed = true;
    for (byte[] part : FuzzInput.parts(input)) {
      String[] words = new String(part, ISO_8859_1).split(" ", 2);
      byte[] bytes = words[words.length - 1].getBytes(ISO_8859_1);
      switch (words[0]) {
        case "frame" -> {
          stream.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
          stream.writeBytes(bytes);
          read(bytes, Frame.class).ifPresent(frame -> frames.add(form(Frame.class, frame)));
        }
        case "raw" -> {
          stream.writeBytes(bytes);
          isFramed = false;
        }
        case "card" -> verifyCard(bytes);
        case String name when TYPES.containsKey(name) -> {
          var _ = read(bytes, Objects.requireNonNull(TYPES.get(name)));
        }
        case String name -> call(name.split("\\.", 2), bytes);
      }
    }
    List<String> received = receive(stream.toByteArray(), Integer.MAX_VALUE);
    check(!isFramed || received.equals(frames), "exactly the readable frames arrive");
    check(receive(stream.toByteArray(), 3).equals(received), "cuts change nothing");
  }

  private static Optional<Object> read(byte[] bytes, Class<?> type) {
    Object value;
    try {
      value = LinkCodec.read(bytes, type);
    } catch (IllegalArgumentException refused) {
      return Optional.empty();
    }
    Object again = LinkCodec.read(LinkCodec.write(type, value), type);
    check(form(type, again).equals(form(type, value)), "a value is read as it was written");
    try {
      var _ = LinkCodec.readComplete(bytes, type, CallbackRef.nobody());
    } catch (IllegalArgumentException incomplete) {
      // The only declared error.
    }
    return Optional.of(value);
  }

  /** The bytes of a value, sorted, since sets have no order. */
  private static String form(Class<?> type, Object value) {
    byte[] bytes = LinkCodec.write(type, value);
    Arrays.sort(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private static List<String> receive(byte[] stream, int size) {
    List<String> frames = new ArrayList<>();
    try (Connection link = new Connection(new Received(ByteBuffer.wrap(stream), size), () -> 0)) {
      while (true) {
        frames.add(form(Frame.class, link.read()));
      }
    } catch (IOException end) {
      return frames;
    }
  }

  /** A card is parsed before its signature is checked. */
  private static void verifyCard(byte[] payload) {
    try {
      var _ =
          CardCodec.verify(new CborWriter().array(2).bytes(payload).bytes(new byte[64]).toBytes());
    } catch (CardRefusedException expected) {
      return;
    }
    throw new AssertionError("a card without a signature is accepted");
  }

  private static void call(String[] names, byte[] arguments) {
    try {
      Class<?> type = SlotPorts.typeOf(Facility.valueOf(names[0]));
      Object port =
          PortCalls.guarded(
              type,
              () -> {
                throw new IllegalArgumentException("the arguments have reached the port");
              });
      var _ = PortCalls.invoke(type, port, names[names.length - 1], arguments);
    } catch (IllegalArgumentException expected) {
      return;
    }
    throw new AssertionError("a call is answered without its port");
  }

  /** The bytes from the other end, in pieces of at most {@code size} bytes. */
  private record Received(ByteBuffer bytes, int size) implements Wire {
    @Override
    public int read(ByteBuffer target) {
      int count = Math.min(size, Math.min(bytes.remaining(), target.remaining()));
      target.put(bytes.slice().limit(count));
      bytes.position(bytes.position() + count);
      return count == 0 ? -1 : count;
    }

    @Override
    public void write(ByteBuffer answer) {
      throw new AssertionError("nothing is sent");
    }

    @Override
    public void write(FileChannel file, long position, long count) {
      throw new AssertionError("nothing is sent");
    }

    @Override
    public void endOutput() {}

    @Override
    public Optional<NodeId> provenPeer() {
      return Optional.empty();
    }

    @Override
    public void close() {}
  }
}
