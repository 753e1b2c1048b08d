package io.mycelium.ram;

import static io.mycelium.ram.contract.DistributedRam.MAX_ATTACHMENT_BYTES;
import static io.mycelium.ram.contract.DistributedRam.MAX_REPLICAS;
import static io.mycelium.ram.contract.DistributedRam.MAX_WAIT;
import static io.mycelium.ram.contract.DistributedRam.PAGE_BYTES;

import io.mycelium.api.NodeId;
import io.mycelium.ram.contract.DistributedRam.Limits;
import io.mycelium.ram.contract.DistributedRam.Replica;
import io.mycelium.ram.contract.DistributedRam.Source;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Checks the arguments of the service. */
final class Arguments {
  private static final long MAX_REGION_BYTES = 256L << 30;
  private static final Duration MAX_LIMIT = Duration.ofDays(1);
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._/-]{1,200}");

  private Arguments() {}

  static void check(Source source) {
    checkRegion(source.name(), source.file(), source.fence());
    List<String> replicas = source.replicas();
    if (replicas.size() > MAX_REPLICAS || Set.copyOf(replicas).size() < replicas.size()) {
      throw invalid("replicas %s: name at most %d nodes, each once", replicas, MAX_REPLICAS);
    }
    replicas.forEach(NodeId::new);
    Limits limits = source.limits();
    for (Duration time : List.of(limits.epochTime(), limits.patience())) {
      if (!time.isPositive() || time.compareTo(MAX_LIMIT) > 0) {
        throw invalid("%s: use times above 0 and up to a day", limits);
      }
    }
    if (limits.maxBytesPerSecond() < 0) {
      throw invalid("%s: use a positive rate, or 0 for no limit", limits);
    }
  }

  static void check(Replica replica) {
    checkRegion(replica.name(), replica.file(), replica.fence());
    checkSize(replica.file(), replica.bytes());
  }

  private static void checkRegion(String name, String file, long fence) {
    if (!NAME.matcher(name).matches()) {
      throw invalid("region name '%s': use 1 to 200 letters, digits and . _ - /", name);
    }
    if (fence < 0) {
      throw invalid("fence %d: use 0 or more", fence);
    }
    path(file);
  }

  static Path path(String file) {
    Path path = Path.of(file);
    if (!path.isAbsolute() || path.getFileName() == null) {
      throw invalid("file '%s': use the absolute path of a file", file);
    }
    return path;
  }

  static void checkSize(String file, long bytes) {
    if (bytes <= 0 || bytes > MAX_REGION_BYTES || bytes % PAGE_BYTES != 0) {
      throw invalid(
          "region %s has %d bytes: use a multiple of %d, above 0 and up to 256 GiB",
          file, bytes, PAGE_BYTES);
    }
  }

  static void checkAttachment(byte[] attachment) {
    if (attachment.length > MAX_ATTACHMENT_BYTES) {
      throw invalid(
          "the attachment has %d bytes, above the limit of %d: keep large state in the region",
          attachment.length, MAX_ATTACHMENT_BYTES);
    }
  }

  static Duration bounded(Duration wait) {
    return wait.isNegative() ? Duration.ZERO : wait.compareTo(MAX_WAIT) > 0 ? MAX_WAIT : wait;
  }

  @SuppressWarnings("AnnotateFormatMethod")
  static IllegalArgumentException invalid(String format, Object... values) {
    return new IllegalArgumentException(format.formatted(values));
  }
}
