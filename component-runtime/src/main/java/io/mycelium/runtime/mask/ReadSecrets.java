package io.mycelium.runtime.mask;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.Audit;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.json.Json;
import io.mycelium.runtime.FailureCode;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.port.SecretPort;
import io.mycelium.runtime.port.SlotPorts;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Remembers the secrets that one slot has read, and masks them in the texts that it reports. */
public final class ReadSecrets {
  /** The secrets of all components that have run in this JVM, whose standard output they share. */
  public static final ReadSecrets IN_THIS_JVM = new ReadSecrets();

  /** Twice the secrets of a fleet, so that only long replaced values are forgotten. */
  private static final int MAX_VALUES = 8_192;

  /** The runtime cuts texts to several limits, of which this is the lowest. */
  private static final int MIN_CUT_LENGTH = 200;

  private record Known(SecretMask mask, SecretMask credentials, List<String> texts) {}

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

  /** The facilities with a port of secrets that reports here, and a masked log and audit. */
  public NodeFacilities watch(NodeFacilities given) {
    Map<Facility, Object> ports = new HashMap<>(given.ports().provided());
    ports.computeIfPresent(Facility.SECRETS, (_, port) -> new Port((SecretPort) port, this));
    ports.computeIfPresent(Facility.AUDIT, (_, port) -> new MaskedAudit((Audit) port, this));
    return new NodeFacilities(
        (level, line) -> given.log().line(level, masked(line)),
        given.keyValue(),
        given.configuration(),
        given.metrics(),
        given.members(),
        given.programs(),
        new SlotPorts(ports));
  }

  /** The secrets that were read through these facilities; none unless they are watched. */
  public static ReadSecrets of(NodeFacilities facilities) {
    return facilities.ports().provided().get(Facility.SECRETS) instanceof Port port
        ? port.secrets()
        : new ReadSecrets();
  }

  /** The current mask. */
  public SecretMask mask() {
    return known().mask();
  }

  /** Remembers a value. */
  public synchronized void add(byte[] value) {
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
    SecretMask mask = SecretMask.of(values.keySet().stream().map(ByteBuffer::array).toList());
    Known current =
        new Known(
            mask,
            mask.ofCredentials(),
            values.values().stream()
                .flatMap(String::lines)
                .flatMap(line -> Stream.concat(Stream.of(line.strip()), SecretParts.of(line)))
                .toList());
    known = current;
    return current;
  }

  /** Whether a result has a credential. Viewers can read it, and a masked one would be wrong. */
  public boolean areIn(byte[] result) {
    return known().credentials().isIn(result);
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

  /** A JSON object with its strings masked, so that it stays JSON. */
  public String maskedJson(String json) {
    SecretMask mask = mask();
    return mask.apply(json).equals(json)
        ? json
        : new String(Json.bytes(maskedValue(Json.object(json.getBytes(UTF_8)), mask)), UTF_8);
  }

  private static @Nullable Object maskedValue(@Nullable Object value, SecretMask mask) {
    if (value instanceof Map<?, ?> fields) {
      Map<String, @Nullable Object> masked = new LinkedHashMap<>();
      fields.forEach(
          (key, field) -> masked.put(mask.apply(String.valueOf(key)), maskedValue(field, mask)));
      return masked;
    }
    if (value instanceof List<?> items) {
      List<@Nullable Object> masked = new ArrayList<>();
      items.forEach(item -> masked.add(maskedValue(item, mask)));
      return masked;
    }
    return value instanceof String text ? mask.apply(text) : value;
  }
}
