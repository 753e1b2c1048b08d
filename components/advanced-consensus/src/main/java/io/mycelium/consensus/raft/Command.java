package io.mycelium.consensus.raft;

import static io.mycelium.consensus.api.Coordination.MAX_NAME_BYTES;
import static io.mycelium.consensus.api.Coordination.MAX_TTL;
import static io.mycelium.consensus.api.Coordination.MAX_VALUE_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;

/**
 * One entry of the Raft log. The factory methods check the limits.
 *
 * @param request the same for each repetition of one write
 * @param name a key, or the name of a lock
 * @param text a value, or the owner of a lock
 * @param number a lock's time to live in milliseconds, or its token
 */
record Command(Kind kind, UUID request, String name, String expected, String text, long number) {
  /** What a command does. The log stores the names. */
  enum Kind {
    /** Advances the group's clock, and proves that there is a quorum. */
    TICK,
    GET,
    HOLDER,
    PUT,
    DELETE,
    /** Sets a key that does not exist. */
    CREATE,
    /** Sets a key that has the expected value. */
    REPLACE,
    LOCK,
    UNLOCK;

    boolean writes() {
      return this != TICK && this != GET && this != HOLDER;
    }
  }

  private static final int FORMAT = 1;
  private static final UUID NONE = new UUID(0, 0);

  static Command tick() {
    return new Command(Kind.TICK, NONE, "", "", "", 0);
  }

  static Command get(String key) {
    return new Command(Kind.GET, NONE, name("key", key), "", "", 0);
  }

  static Command holder(String lock) {
    return new Command(Kind.HOLDER, NONE, name("name", lock), "", "", 0);
  }

  static Command put(UUID request, String key, String value) {
    return new Command(Kind.PUT, request, name("key", key), "", value("value", value), 0);
  }

  static Command delete(UUID request, String key) {
    return new Command(Kind.DELETE, request, name("key", key), "", "", 0);
  }

  static Command create(UUID request, String key, String value) {
    return new Command(Kind.CREATE, request, name("key", key), "", value("value", value), 0);
  }

  static Command replace(UUID request, String key, String expected, String value) {
    return new Command(
        Kind.REPLACE,
        request,
        name("key", key),
        value("expected", expected),
        value("value", value),
        0);
  }

  static Command lock(UUID request, String lock, String owner, Duration ttl) {
    if (ttl.compareTo(Duration.ofSeconds(1)) < 0 || ttl.compareTo(MAX_TTL) > 0) {
      throw new IllegalArgumentException(
          "'ttl' is %d s, but must be from 1 to %d s; renew a lock to hold it longer"
              .formatted(ttl.toSeconds(), MAX_TTL.toSeconds()));
    }
    return new Command(
        Kind.LOCK, request, name("name", lock), "", name("owner", owner), ttl.toMillis());
  }

  static Command unlock(UUID request, String lock, long token) {
    return new Command(Kind.UNLOCK, request, name("name", lock), "", "", token);
  }

  private static String name(String field, String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException(
          "'%s' is empty; give 1 to %d bytes".formatted(field, MAX_NAME_BYTES));
    }
    return limited(field, name, MAX_NAME_BYTES, "shorten it");
  }

  private static String value(String field, String value) {
    return limited(field, value, MAX_VALUE_BYTES, "store it elsewhere, and its location here");
  }

  private static String limited(String field, String text, int limit, String remedy) {
    int size = Texts.size(text);
    if (size > limit) {
      throw new IllegalArgumentException(
          "'%s' has %d bytes, but the limit is %d; %s".formatted(field, size, limit, remedy));
    }
    if (!UTF_8.newEncoder().canEncode(text)) {
      throw new IllegalArgumentException(
          "'%s' has an unpaired surrogate; encode binary data as Base64".formatted(field));
    }
    return text;
  }

  void write(DataOutput out) throws IOException {
    out.writeByte(FORMAT);
    Texts.write(out, kind.name());
    out.writeLong(request.getMostSignificantBits());
    out.writeLong(request.getLeastSignificantBits());
    Texts.write(out, name);
    Texts.write(out, expected);
    Texts.write(out, text);
    out.writeLong(number);
  }

  static Command read(DataInput in) throws IOException {
    int format = in.readByte();
    if (format != FORMAT) {
      throw new IOException("a command has format %d, expected %d".formatted(format, FORMAT));
    }
    return new Command(
        Kind.valueOf(Texts.read(in)),
        new UUID(in.readLong(), in.readLong()),
        Texts.read(in),
        Texts.read(in),
        Texts.read(in),
        in.readLong());
  }
}
