package io.mycelium.storage.csi;

import static io.grpc.Status.Code.ABORTED;
import static io.grpc.Status.Code.INVALID_ARGUMENT;
import static io.grpc.Status.Code.OUT_OF_RANGE;
import static io.mycelium.storage.csi.Calls.refusal;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.storage.csi.Csi.CapacityRange;
import io.mycelium.storage.volume.Names;
import io.mycelium.storage.volume.Sizes;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** The rules for the fields of requests. */
final class Requests {
  private static final int MAX_NAME_BYTES = 128;
  private static final int MAX_PATH_BYTES = 4000;
  private static final long DEFAULT_BYTES = 1L << 30;
  private static final String TOKEN_PREFIX = "after:";

  /** Some entries of a list, and the token of the rest, which is empty if there is none. */
  record Page<T>(List<T> entries, String next) {}

  private Requests() {}

  /** A name or an id. */
  static String required(String field, String value) {
    if (value.isEmpty() || value.getBytes(UTF_8).length > MAX_NAME_BYTES) {
      throw refusal(
          INVALID_ARGUMENT,
          "%s is required, with at most %d bytes".formatted(field, MAX_NAME_BYTES));
    }
    return value;
  }

  /** The id for a name that a client chose: the name if a volume can have it, or else a digest. */
  static String idOf(String name) {
    if (Names.isValid(required("name", name))) {
      return name;
    }
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(name.getBytes(UTF_8));
      return "csi-" + HexFormat.of().formatHex(digest, 0, 20);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  static boolean isPath(String value) {
    return value.matches("(/+(?!\\.\\.?(/|$))[^/\\p{Cntrl}]+){1,100}/*")
        && value.getBytes(UTF_8).length <= MAX_PATH_BYTES;
  }

  static Path path(String field, String value) {
    if (!isPath(value)) {
      throw refusal(
          INVALID_ARGUMENT,
          "%s is '%.200s'; it must be an absolute path without '.' and '..'"
              .formatted(field, value));
    }
    return Path.of(value);
  }

  /** The number of replicas that the parameters ask for. */
  static int replicas(Map<String, String> parameters) {
    for (String key : parameters.keySet()) {
      if (!key.equals("replicas") && !key.startsWith("csi.storage.k8s.io/")) {
        throw refusal(
            INVALID_ARGUMENT,
            "the parameter '%.80s' is unknown; the only one is 'replicas'".formatted(key));
      }
    }
    String replicas = parameters.getOrDefault("replicas", "1");
    if (!replicas.matches("[1-9]\\d{0,3}")) {
      throw refusal(
          INVALID_ARGUMENT,
          "the parameter replicas is '%.40s'; it must be a positive number".formatted(replicas));
    }
    return Integer.parseInt(replicas);
  }

  /** Whether a size is in a range; refuses a malformed range. */
  static boolean allows(CapacityRange range, long bytes) {
    long limit = range.getLimitBytes() == 0 ? Long.MAX_VALUE : range.getLimitBytes();
    if (range.getRequiredBytes() < 0 || limit < range.getRequiredBytes()) {
      throw refusal(
          INVALID_ARGUMENT,
          "required_bytes is %d; it must be from 0 to limit_bytes, which is %d"
              .formatted(range.getRequiredBytes(), limit));
    }
    return bytes >= range.getRequiredBytes() && bytes <= limit;
  }

  /** The size of a new, empty volume. */
  static long newSize(CapacityRange range, long minBytes) {
    long usual =
        allows(range, DEFAULT_BYTES)
            ? DEFAULT_BYTES
            : range.getLimitBytes() / Sizes.MIB * Sizes.MIB;
    return size(range, range.getRequiredBytes() == 0 ? Math.max(minBytes, usual) : minBytes);
  }

  /** The least whole MiB in a range that are no less than a minimum. */
  static long size(CapacityRange range, long minBytes) {
    long size = Sizes.rounded(Math.max(range.getRequiredBytes(), minBytes));
    if (!allows(range, size)) {
      throw refusal(
          OUT_OF_RANGE,
          "the volume needs %s, more than limit_bytes %d; raise the limit"
              .formatted(Sizes.text(size), range.getLimitBytes()));
    }
    return size;
  }

  /** Pages through entries in the order of their names; a token outlives its entry. */
  static <T> Page<T> page(Stream<T> all, Function<T, String> name, String token, int maxEntries) {
    if (maxEntries < 0) {
      throw refusal(
          INVALID_ARGUMENT, "max_entries is %d; it must not be negative".formatted(maxEntries));
    }
    if (!token.isEmpty() && !token.startsWith(TOKEN_PREFIX)) {
      throw refusal(
          ABORTED, "starting_token '%.80s' is not valid; list again without it".formatted(token));
    }
    String after = token.isEmpty() ? "" : token.substring(TOKEN_PREFIX.length());
    List<T> rest = all.filter(entry -> name.apply(entry).compareTo(after) > 0).toList();
    return maxEntries == 0 || rest.size() <= maxEntries
        ? new Page<>(rest, "")
        : new Page<>(
            rest.subList(0, maxEntries), TOKEN_PREFIX + name.apply(rest.get(maxEntries - 1)));
  }
}
