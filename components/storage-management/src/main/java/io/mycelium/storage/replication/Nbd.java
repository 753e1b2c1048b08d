package io.mycelium.storage.replication;

import java.nio.ByteBuffer;

/** The transmission phase of the NBD protocol, with simple replies. */
final class Nbd {
  static final int REQUEST_MAGIC = 0x25609513;
  static final int REPLY_MAGIC = 0x67446698;
  static final int REQUEST_BYTES = 28;
  static final int REPLY_BYTES = 16;

  static final int READ = 0;
  static final int WRITE = 1;
  static final int DISCONNECT = 2;
  static final int FLUSH = 3;
  static final int TRIM = 4;
  static final int WRITE_ZEROES = 6;

  /** Only between copies: answers with the {@link Findings} of at most 1 MiB of whole pages. */
  static final int CHECK = 0x4d01;

  static final int FUA = 1;
  static final int NO_HOLE = 2;

  /** Only between copies: a read that fails with {@link #DAMAGED} if a checksum does not match. */
  static final int CHECKED = 0x1000;

  /** Only between copies: a write of whole pages that are to count as damaged. */
  static final int AS_DAMAGED = 0x2000;

  /** Only between copies: a write of damaged pages that needs the content which they had. */
  static final int IF_EXPECTED = 0x4000;

  static final int EIO = 5;

  static final int EINVAL = 22;
  static final int ENOSPC = 28;

  /** EBADMSG; a client gets {@link #EIO} instead. */
  static final int DAMAGED = 74;

  /** The limit that clients are told. */
  static final int PREFERRED_REQUEST_BYTES = 256 << 10;

  /** The protocol's limit for clients that don't ask. */
  static final int MAX_REQUEST_BYTES = 32 << 20;

  private Nbd() {}

  /** A request; only a write has a payload. */
  record Request(int type, int flags, long offset, long length, ByteBuffer payload) {
    static Request of(int type, int flags, long offset, long length) {
      return new Request(type, flags, offset, length, ByteBuffer.allocate(0));
    }

    Request withFlags(int others) {
      return new Request(type, others, offset, length, payload);
    }

    boolean has(int flag) {
      return (flags & flag) != 0;
    }

    /** The length of the payload of a successful reply. */
    int replyBytes() {
      return type == READ ? (int) length : type == CHECK ? Findings.BYTES : 0;
    }

    ByteBuffer header(long cookie) {
      return ByteBuffer.allocate(REQUEST_BYTES)
          .putInt(REQUEST_MAGIC)
          .putShort((short) flags)
          .putShort((short) type)
          .putLong(cookie)
          .putLong(offset)
          .putInt((int) length)
          .flip();
    }
  }

  /** A reply; only a successful read or check has a payload. */
  record Reply(int error, ByteBuffer payload) {
    /** The error of a request whose link has closed; it is never sent. */
    static final int LOST = -1;

    static Reply of(int error) {
      return new Reply(error, ByteBuffer.allocate(0));
    }

    ByteBuffer header(long cookie) {
      return ByteBuffer.allocate(REPLY_BYTES)
          .putInt(REPLY_MAGIC)
          .putInt(error)
          .putLong(cookie)
          .flip();
    }

    String problem() {
      return error == ENOSPC
          ? "its disk is full"
          : error == LOST ? "the connection was lost" : "its disk reports error " + error;
    }
  }
}
