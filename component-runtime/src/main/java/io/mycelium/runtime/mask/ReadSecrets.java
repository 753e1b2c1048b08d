package io.mycelium.runtime.mask;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.json.Json;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.port.SecretPort;
import io.mycelium.runtime.port.SlotPorts;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Remembers the secrets that one slot has read, and masks them in the texts that it reports. */
public final class ReadSecrets {
  /** Twice the secrets of a fleet, so that only long replaced values are forgotten. */
  private static final int MAX_VALUES = 8_192;

  /** The runtime cuts texts to several limits, of which this is the lowest. */
  private static final int MIN_CUT_LENGTH = 200;

  private record Known(SecretMask mask, List<String> texts) {}

  private record Port(SecretPort source, ReadSecrets secrets) implements SecretPort {
    @Override
    public Optional<byte[]> read(String name) {
      Optional<byte[]> value = source.read(name);
      value.ifPresent(secrets::add);
      return value;
    }

    @Override
    public Set<String> names() {
      return source.names();
    }

    @Override
    public Map<String, Long> versions() {
      return source.versions();
    }

    @Override
    public Map<String, Long> awaitChange(Map<String, Long> known) {
      return source.awaitChange(known);
    }
  }

  /** Each value with its text, the last read one at the end. */
  private final SequencedMap<ByteBuffer, String> values = new LinkedHashMap<>();

  /** Null after a new value, until the next text. */
  private volatile @Nullable Known known;

  /** The facilities with a port of secrets that reports here, and a masked log. */
  public NodeFacilities watch(NodeFacilities given) {
    Map<Facility, Object> ports = new HashMap<>(given.ports().provided());
    ports.computeIfPresent(Facility.SECRETS, (_, port) -> new Port((SecretPort) port, this));
    return new NodeFacilities(
        (level, line) -> given.log().line(level, masked(line)),
        given.keyValue(),
        given.configuration(),
        given.metrics(),
        given.members(),
        given.programs(),
        new SlotPorts(ports));
  }

  /** The current mask of facilities that are {@linkplain #watch watched}. */
  public static SecretMask maskOf(NodeFacilities facilities) {
    return facilities.ports().provided().get(Facility.SECRETS) instanceof Port port
        ? port.secrets().known().mask()
        : SecretMask.NONE;
  }

  private synchronized void add(byte[] value) {
    if (values.putLast(ByteBuffer.wrap(value.clone()), new String(value, UTF_8)) == null) {
      known = null;
      if (values.size() > MAX_VALUES) {
        values.pollFirstEntry();
      }
    }
  }

  private Known known() {
    Known current = known;
    return current == null ? renew() : current;
  }

  private synchronized Known renew() {
    Known current =
        new Known(
            SecretMask.of(values.keySet().stream().map(ByteBuffer::array).toList()),
            values.values().stream().flatMap(String::lines).map(String::strip).toList());
    known = current;
    return current;
  }

  /** The text without the secrets, also if it was cut within one. */
  public String masked(String text) {
    Known current = known();
    int cut = text.length();
    if (text.length() >= MIN_CUT_LENGTH) {
      for (String secret : current.texts()) {
        cut = Math.min(cut, startOfEnding(text, secret));
      }
    }
    return cut == text.length()
        ? current.mask().apply(text)
        : current.mask().apply(text.substring(0, cut)) + SecretMask.STARS;
  }

  /** The same for a failure's reason, whose mark stays, since decisions read it. */
  public String maskedReason(String reason) {
    String mark = FailureCode.markOf(reason).map(code -> FailureCode.marked(code, "")).orElse("");
    return mark + masked(reason.substring(mark.length()));
  }

  /** The position from which the text is a beginning of the secret, or else its length. */
  private static int startOfEnding(String text, String secret) {
    int last = text.length() - SecretMask.MIN_BYTES;
    for (int at = Math.max(0, text.length() - secret.length()); at <= last; at++) {
      if (text.regionMatches(at, secret, 0, text.length() - at)) {
        return at;
      }
    }
    return text.length();
  }

  /** A task's status with its strings masked, so that it stays JSON. */
  public String maskedStatus(String json) {
    SecretMask mask = known().mask();
    if (mask.apply(json).equals(json)) {
      return json;
    }
    Map<String, @Nullable Object> masked = new LinkedHashMap<>();
    Json.object(json.getBytes(UTF_8))
        .forEach((key, value) -> masked.put(mask.apply(key), maskedValue(value, mask)));
    return new String(Json.bytes(masked), UTF_8);
  }

  private static @Nullable Object maskedValue(@Nullable Object value, SecretMask mask) {
    if (value instanceof List<?> texts) {
      return texts.stream().map(text -> mask.apply(String.valueOf(text))).toList();
    }
    return value instanceof String text ? mask.apply(text) : value;
  }
}
