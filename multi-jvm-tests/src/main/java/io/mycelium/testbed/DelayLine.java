package io.mycelium.testbed;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Delays IPv4 packets in user space, because some kernels have no netem. The router sends packets
 * to a TUN device, and a thread writes each one back when it is due.
 */
final class DelayLine implements AutoCloseable {
  static final String DEVICE = "delay";

  // From linux/if_tun.h and linux/if.h.
  private static final long TUNSETIFF = 0x400454caL;
  private static final short TUN_WITHOUT_HEADER = 0x1001;
  private static final int REQUEST_BYTES = 40;
  private static final int REQUEST_FLAGS = 16;

  // From the header of IPv4.
  private static final int SOURCE = 12;
  private static final int DESTINATION = 16;

  private static final int MAX_PACKET_BYTES = 65_536;

  /** Further packets are dropped, as by a full queue of a router. */
  private static final int MAX_PACKETS = 20_000;

  private static final int IDLE_MS = 100;

  private final SystemCalls.Descriptor device;
  private final List<Delay> delays = new CopyOnWriteArrayList<>();
  private final Queue<Packet> waiting =
      new PriorityQueue<>(Comparator.comparingLong(Packet::dueNanos));
  private final long startNanos = System.nanoTime();
  private final Thread thread;
  private volatile boolean closed;

  private record Delay(int address, long nanos) {}

  private record Packet(long dueNanos, byte[] bytes) {}

  DelayLine(Namespaces router) throws IOException {
    device =
        router.open(
            () ->
                SystemCalls.Descriptor.open(
                    Path.of("/dev/net/tun"), SystemCalls.READ_WRITE_NONBLOCKING));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment request = arena.allocate(REQUEST_BYTES, Long.BYTES);
      request.setString(0, DEVICE);
      request.set(JAVA_SHORT, REQUEST_FLAGS, TUN_WITHOUT_HEADER);
      device.control(TUNSETIFF, request);
    }
    thread = Thread.ofPlatform().daemon().name("testbed-delay").start(this::relay);
  }

  /** Delays the packets from and to an address; returns the action that undoes this. */
  Runnable add(String address, Duration time) {
    int number = ByteBuffer.wrap(Inet4Address.ofLiteral(address).getAddress()).getInt();
    Delay delay = new Delay(number, time.toNanos());
    delays.add(delay);
    return () -> delays.remove(delay);
  }

  private void relay() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(MAX_PACKET_BYTES);
      while (!closed) {
        long length = device.read(buffer);
        if (length >= DESTINATION + Integer.BYTES && waiting.size() < MAX_PACKETS) {
          byte[] bytes = buffer.asSlice(0, length).toArray(JAVA_BYTE);
          waiting.add(new Packet(now() + delayNanos(ByteBuffer.wrap(bytes)), bytes));
        }
        while (!waiting.isEmpty() && waiting.element().dueNanos() <= now()) {
          byte[] bytes = waiting.remove().bytes();
          device.write(buffer.asSlice(0, bytes.length).copyFrom(MemorySegment.ofArray(bytes)));
        }
        if (length < 0) {
          device.awaitInput(waiting.isEmpty() ? IDLE_MS : millisecondsUntil(waiting.element()));
        }
      }
    }
  }

  private long delayNanos(ByteBuffer packet) {
    return delays.stream()
        .filter(
            delay ->
                delay.address() == packet.getInt(SOURCE)
                    || delay.address() == packet.getInt(DESTINATION))
        .mapToLong(Delay::nanos)
        .sum();
  }

  private int millisecondsUntil(Packet packet) {
    return Math.clamp(TimeUnit.NANOSECONDS.toMillis(packet.dueNanos() - now()), 1, IDLE_MS);
  }

  private long now() {
    return System.nanoTime() - startNanos;
  }

  @Override
  public void close() {
    closed = true;
    Waiting.awaitTrue("the end of the delay thread", Waiting.LIMIT, () -> !thread.isAlive());
    device.close();
  }
}
