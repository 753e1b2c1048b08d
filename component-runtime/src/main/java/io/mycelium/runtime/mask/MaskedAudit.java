package io.mycelium.runtime.mask;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.Audit;
import java.util.List;
import java.util.regex.Pattern;

/** Keeps a slot's secrets out of its audit events, which viewers can read for ever. */
record MaskedAudit(Audit target, ReadSecrets secrets) implements Audit {
  private static final Pattern BINARY = Pattern.compile("[\\x00-\\x08\\x0e-\\x1f\\x{fffd}]");

  @Override
  public long append(String type, int version, byte[] event) {
    return target.append(type, version, masked(event));
  }

  private byte[] masked(byte[] event) {
    String text = new String(event, UTF_8);
    String masked = secrets.mask().apply(text);
    if (masked.equals(text)) {
      return event;
    }
    // Stars would break its lengths and checksums.
    if (BINARY.matcher(text).find()) {
      throw new IllegalArgumentException(
          "the binary audit event holds a secret: leave that out, or write the event as text or JSON, in which it is masked");
    }
    try {
      return secrets.maskedJson(text).getBytes(UTF_8);
    } catch (IllegalArgumentException noJsonObject) {
      return masked.getBytes(UTF_8);
    }
  }

  @Override
  public List<Entry> read(long after) {
    return target.read(after);
  }

  @Override
  public List<Entry> readAll(long after) {
    return target.readAll(after);
  }

  @Override
  public TaskPage readTasks(String cursor) {
    return target.readTasks(cursor);
  }
}
