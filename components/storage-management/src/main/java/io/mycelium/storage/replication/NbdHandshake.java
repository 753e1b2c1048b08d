package io.mycelium.storage.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.storage.volume.VolumeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.util.function.ToLongFunction;

/** The fixed newstyle negotiation of NBD. An instance is the server's side. */
final class NbdHandshake {
  private static final long NBDMAGIC = 0x4e42444d41474943L;
  private static final long IHAVEOPT = 0x49484156454f5054L;
  private static final long OPTION_REPLY_MAGIC = 0x3e889045565a9L;
  private static final int FIXED_NEWSTYLE = 1;
  private static final int NO_ZEROES = 2;
  private static final int MAX_OPTION_BYTES = 8192;

  private static final int OPT_EXPORT_NAME = 1;
  private static final int OPT_ABORT = 2;
  private static final int OPT_INFO = 6;
  private static final int OPT_GO = 7;

  private static final int REP_ACK = 1;
  private static final int REP_INFO = 3;
  private static final int REP_ERR_UNSUP = 0x80000001;
  private static final int REP_ERR_POLICY = 0x80000002;
  private static final int REP_ERR_UNKNOWN = 0x80000006;

  private static final short INFO_EXPORT = 0;
  private static final short INFO_BLOCK_SIZE = 3;

  /** HAS_FLAGS, SEND_FLUSH, SEND_FUA, SEND_TRIM and SEND_WRITE_ZEROES. */
  private static final short TRANSMISSION_FLAGS = 0b110_1101;

  private final ByteChannel channel;
  private int clientFlags;
  private int option;

  NbdHandshake(ByteChannel channel) {
    this.channel = channel;
  }

  /** The client's side: opens an export of a server that closes the connection to refuse. */
  static void open(ByteChannel channel, String export) throws IOException {
    var _ = Wire.read(channel, 18);
    byte[] name = export.getBytes(UTF_8);
    Wire.write(
        channel,
        ByteBuffer.allocate(20 + name.length)
            .putInt(FIXED_NEWSTYLE | NO_ZEROES)
            .putLong(IHAVEOPT)
            .putInt(OPT_EXPORT_NAME)
            .putInt(name.length)
            .put(name)
            .flip());
    var _ = Wire.read(channel, 10);
  }

  /** Answers options until the client chooses an export; then call accept or refuse. */
  String awaitChoice(ToLongFunction<String> sizes) throws IOException {
    Wire.write(
        channel,
        ByteBuffer.allocate(18)
            .putLong(NBDMAGIC)
            .putLong(IHAVEOPT)
            .putShort((short) (FIXED_NEWSTYLE | NO_ZEROES))
            .flip());
    clientFlags = Wire.read(channel, 4).getInt();
    while (true) {
      ByteBuffer header = Wire.read(channel, 16);
      if (header.getLong() != IHAVEOPT) {
        throw new IOException("the client does not speak NBD");
      }
      option = header.getInt();
      byte[] data = Wire.bytes(channel, header.getInt(), MAX_OPTION_BYTES);
      switch (option) {
        case OPT_EXPORT_NAME -> {
          return new String(data, UTF_8);
        }
        case OPT_GO -> {
          return nameIn(data);
        }
        case OPT_INFO -> {
          try {
            accept(sizes.applyAsLong(nameIn(data)));
          } catch (VolumeException e) {
            refuse(e);
          }
        }
        case OPT_ABORT -> {
          reply(REP_ACK, ByteBuffer.allocate(0));
          throw new IOException("the client has ended the negotiation");
        }
        default -> reply(REP_ERR_UNSUP, ByteBuffer.allocate(0));
      }
    }
  }

  private static String nameIn(byte[] data) throws IOException {
    int length = data.length < 4 ? -1 : ByteBuffer.wrap(data).getInt();
    if (length < 0 || length > data.length - 4) {
      throw new IOException("the client has sent a malformed export name");
    }
    return new String(data, 4, length, UTF_8);
  }

  void accept(long sizeBytes) throws IOException {
    if (option == OPT_EXPORT_NAME) {
      ByteBuffer answer = ByteBuffer.allocate((clientFlags & NO_ZEROES) == 0 ? 134 : 10);
      Wire.write(channel, answer.putLong(sizeBytes).putShort(TRANSMISSION_FLAGS).clear());
      return;
    }
    reply(
        REP_INFO,
        ByteBuffer.allocate(12)
            .putShort(INFO_EXPORT)
            .putLong(sizeBytes)
            .putShort(TRANSMISSION_FLAGS)
            .flip());
    reply(
        REP_INFO,
        ByteBuffer.allocate(14)
            .putShort(INFO_BLOCK_SIZE)
            .putInt(1)
            .putInt(4096)
            .putInt(Nbd.PREFERRED_REQUEST_BYTES)
            .flip());
    reply(REP_ACK, ByteBuffer.allocate(0));
  }

  /** The oldest option has no error reply; its client sees only the closed connection. */
  void refuse(VolumeException refusal) throws IOException {
    if (option != OPT_EXPORT_NAME) {
      reply(
          refusal.reason() == VolumeException.Reason.NOT_FOUND ? REP_ERR_UNKNOWN : REP_ERR_POLICY,
          ByteBuffer.wrap(Wire.textOf(refusal).getBytes(UTF_8)));
    }
  }

  private void reply(int type, ByteBuffer data) throws IOException {
    Wire.write(
        channel,
        ByteBuffer.allocate(20 + data.remaining())
            .putLong(OPTION_REPLY_MAGIC)
            .putInt(option)
            .putInt(type)
            .putInt(data.remaining())
            .put(data)
            .flip());
  }
}
