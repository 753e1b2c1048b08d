package io.mycelium.distribution.delta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mycelium.distribution.Digest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PieceListTest {
  private static final int LENGTH = 3_000_000;
  private static final Digest ROOT = Digest.of(new byte[] {1});
  private static final int HEADER_BYTES = 41;

  private final byte[] content = Edited.random(1, LENGTH);
  private PieceList list;
  private byte[] file;

  @BeforeEach
  void write() throws IOException {
    list = PieceList.of((target, position) -> fill(content, target, position), LENGTH);
    file = list.encoded(ROOT);
  }

  static void fill(byte[] content, ByteBuffer target, long position) {
    target.put(content, (int) position, target.remaining());
  }

  @Test
  void decode_ofWhatWasEncoded_isTheSame() {
    PieceList read = PieceList.decode(file, ROOT, LENGTH);

    assertThat(read.count()).isEqualTo(list.count()).isGreaterThan(LENGTH / 2000);
    assertThat(read.encoded(ROOT)).isEqualTo(file);
    assertThat(read.contentBytes()).isEqualTo(LENGTH);
    for (int i = 0; i < read.count(); i++) {
      int begin = (int) read.offset(i);
      assertThat(read.key(i)).isEqualTo(PieceList.key(content, begin, begin + read.lengthBytes(i)));
      assertThat(read.at(begin)).isEqualTo(i);
      assertThat(read.at(begin + read.lengthBytes(i) - 1)).isEqualTo(i);
    }
  }

  private void refuses(UnaryOperator<byte[]> change, String... words) {
    assertThatExceptionOfType(IllegalArgumentException.class)
        .isThrownBy(() -> PieceList.decode(change.apply(file.clone()), ROOT, LENGTH))
        .withMessageContainingAll(words);
  }

  private static byte[] with(byte[] bytes, int index, int value) {
    bytes[index] = (byte) value;
    return bytes;
  }

  @Test
  void decode_ofWhatIsNoList_isRefused() {
    refuses(bytes -> new byte[0], "0 bytes are not a piece list");
    refuses(bytes -> Arrays.copyOf(bytes, HEADER_BYTES - 1), "not a piece list");
    refuses(bytes -> with(bytes, 7, 2), "not a piece list of version 1");
    refuses(bytes -> with(bytes, 8, 40), "2^40");
    refuses(bytes -> with(bytes, 9, bytes[9] + 1), "not of " + ROOT);
  }

  @Test
  void decode_ofAListThatDoesNotFit_isRefused() {
    refuses(bytes -> Arrays.copyOf(bytes, bytes.length - 1), "entries have 6");
    refuses(bytes -> Arrays.copyOf(bytes, bytes.length - 6), "the content has " + LENGTH);
    refuses(bytes -> Arrays.copyOf(bytes, PieceList.MAX_BYTES + 6), "is the limit");
    refuses(bytes -> with(with(bytes, HEADER_BYTES, 0), HEADER_BYTES + 1, 0), "piece 0 has 1 b");
    refuses(bytes -> with(bytes, HEADER_BYTES, 0xff), "piece 0 has 6", "256 to 4096");
  }
}
