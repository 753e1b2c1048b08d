package io.mycelium.ram;

import static io.mycelium.ram.contract.DistributedRam.PAGE_BYTES;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;

/** One stream of a session: encodes pages into frames and sends them within its window. */
final class PageStream {
  private static final int FRAME_BYTES = 63 * 1024;

  /** Is told of each frame before it is sent, and may delay it. */
  interface Pacer {
    void sending(int bytes) throws IOException;
  }

  private final Wire wire;
  private final Host host;
  private final Pacer pacer;
  private final SendWindow window = new SendWindow();
  private final Queue<Long> unansweredSince = new ArrayDeque<>();
  private final ByteBuffer frame = Wire.frame(Wire.PAGES, FRAME_BYTES);
  private final int emptyFrame = frame.position();
  private final byte[] previous = new byte[PAGE_BYTES];

  /** The contents that were sent last, as bases for deltas; direct-mapped. */
  private final MemorySegment cache;

  private final int[] cachedPages;

  PageStream(Wire wire, Host host, Pacer pacer, Arena arena, int cacheSlots) {
    this.wire = wire;
    this.host = host;
    this.pacer = pacer;
    cache = arena.allocate(Pages.bytes(cacheSlots));
    cachedPages = new int[cacheSlots];
    Arrays.fill(cachedPages, -1);
  }

  /** Adds a page to the current frame, and sends the frame if it is full. */
  void add(int page, byte[] content) throws IOException {
    int slot = page / ParallelTransferSystem.STREAMS % cachedPages.length;
    boolean cached = cachedPages[slot] == page;
    if (cached) {
      Pages.read(cache, slot, previous);
    }
    PageCodec.encode(content, cached ? previous : null, frame.putInt(page));
    Pages.write(content, cache, slot);
    cachedPages[slot] = page;
    if (frame.remaining() < Integer.BYTES + PageCodec.MAX_BYTES) {
      sendFrame();
    }
  }

  /** Returns when the replica has accepted every page that was added. */
  void finish() throws IOException {
    if (frame.position() > emptyFrame) {
      sendFrame();
    }
    awaitAnswers(0);
  }

  private void sendFrame() throws IOException {
    pacer.sending(frame.position());
    unansweredSince.add(host.now());
    wire.write(frame);
    awaitAnswers(window.frames() - 1);
  }

  private void awaitAnswers(int mayStayOpen) throws IOException {
    while (unansweredSince.size() > mayStayOpen) {
      wire.readAnswer();
      window.answered(unansweredSince.remove(), host.now());
    }
  }
}
