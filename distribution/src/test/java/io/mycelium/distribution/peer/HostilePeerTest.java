package io.mycelium.distribution.peer;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.TestContent;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceSession;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A peer that answers with what the protocol does not allow; the asker says what came. */
class HostilePeerTest {
  private static final int CHUNKS = 10;

  private final TestContent content = TestContent.of(3, 100, CHUNKS * 100);

  @SuppressWarnings("NullAway.Init")
  private ScriptedPeer peer;

  @BeforeEach
  void listen() throws IOException {
    peer = new ScriptedPeer();
  }

  @AfterEach
  void stop() throws IOException {
    peer.close();
  }

  private void refuses(String why, ByteBuffer... frames) throws InterruptedException {
    peer.isRefused(peer.session(content.layout()), why, List.of(frames));
  }

  private static ByteBuffer head(byte type, int length) {
    return ByteBuffer.allocate(Frame.HEAD_BYTES).put(type).putInt(length).flip();
  }

  private static ByteBuffer map() {
    return Frame.map(ChunkSet.all(CHUNKS));
  }

  /** A map with any bytes. */
  private static ByteBuffer map(int count, int... bitmap) {
    ByteBuffer body = ByteBuffer.allocate(4 + bitmap.length).putInt(count);
    for (int each : bitmap) {
      body.put((byte) each);
    }
    return Frame.of(Frame.MAP, body.flip());
  }

  @Test
  void map_ofAnotherLengthTypeOrCount_isRefused() throws InterruptedException {
    refuses("a map of 2147483647 bytes, not 6", head(Frame.MAP, Integer.MAX_VALUE));
    refuses("a map of -1 bytes", head(Frame.MAP, -1));
    refuses("unexpected frame of type 3 and 6 bytes", head(Frame.CHUNK, 6));
    refuses("it is busy, with 3 bytes", head(Frame.BUSY, 3));
    refuses("it counts 9 chunks, the manifest 10", map(9, -1, 1));
    refuses("chunk 15 is beyond the 10 chunks", map(CHUNKS, -1, -1));
  }

  @Test
  void map_cutAnywhere_isRefused() throws InterruptedException {
    ByteBuffer map = map();
    for (int length = 0; length < map.limit(); length++) {
      refuses("ended in the middle of a frame", map.duplicate().limit(length));
    }
  }

  @Test
  void chunk_ofAnotherLengthOrIndexOrCutShort_isRefused() throws InterruptedException {
    refuses("a frame of 105 bytes for chunk 0, not 104", map(), Frame.chunkHead(0, 101));
    refuses("it sends chunk 7, which was not asked for", map(), Frame.chunkHead(7, 100));
    refuses("it names chunk 10 of 10", map(), Frame.chunkHead(10, 100));
    refuses("40 bytes are missing", map(), Frame.chunkHead(0, 100), ByteBuffer.allocate(60));
  }

  @Test
  void news_thatMakeNoSense_areRefused() throws InterruptedException {
    refuses("a chunk announcement of 0 bytes", map(), head(Frame.HAVE, 0));
    refuses("a chunk announcement of 6 bytes", map(), head(Frame.HAVE, 6));
    refuses("a chunk announcement of 1028 bytes", map(), head(Frame.HAVE, 4 * Frame.MAX_NEWS + 4));
    refuses("it names chunk -1 of 10", map(), Frame.have(new int[] {-1}));
    refuses("it announces chunk 3 again", map(), Frame.have(new int[] {3}));
    refuses("it announces chunk 9 again", map(CHUNKS, 0, 0), Frame.have(new int[] {9, 9}));
  }

  @Test
  void peer_thatDeniesWhatItHad_isToldApart() throws InterruptedException {
    refuses("it says: chunk 0 is not here", map(), Frame.error("chunk 0 is not here"));
  }

  @Test
  void error_withoutEnd_isNotRead() throws InterruptedException {
    refuses(
        "unexpected frame of type 5 and 513 bytes", head(Frame.ERROR, Frame.MAX_TEXT_BYTES + 1));
    refuses("it says: no ?? thanks", map(), Frame.error("no \r\n thanks"));
  }

  @Test
  void peer_thatIsNone_isNotReached() throws IOException {
    peer.close();
    try (SourceSession session = peer.session(content.layout())) {
      assertThatExceptionOfType(SourceException.class)
          .isThrownBy(session::available)
          .withMessageContaining("cannot query its chunks");
    }
  }
}
