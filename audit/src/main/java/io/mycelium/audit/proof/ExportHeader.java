package io.mycelium.audit.proof;

import io.mycelium.cluster.NodeCertificates;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.trust.PublicKeySet;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The first record of an export.
 *
 * @param trust the keys whose signatures count
 * @param created when the export was written
 * @param scope which events it holds
 * @param nodes the checkpoints of the nodes at that time
 * @param annex the facts that a reader needs beyond the log; a file without an annex has format 1
 */
public record ExportHeader(
    FleetTrust trust,
    Instant created,
    Scope scope,
    List<NodeCheckpoints> nodes,
    ExportAnnex annex) {
  static final int MAX_BYTES = 32 << 20;

  private static final int FIELDS = 9;
  private static final int MAX_NODES = 10_000;
  private static final long NO_TIME = -1;

  /**
   * Which events an export holds.
   *
   * @param from tasks that ended before this time are left out; null for none
   * @param to later events are left out; null for none
   * @param archive whether it holds nothing but the tasks that were archived into it; with {@code
   *     from}, nothing but a range of the feed that follows a seal
   */
  public record Scope(@Nullable Instant from, @Nullable Instant to, boolean archive) {
    /** The whole log. */
    public static final Scope ALL = new Scope(null, null, false);

    /** Whether it is a range of the feed, whose entities may have begun earlier. */
    public boolean isPart() {
      return archive && from != null;
    }
  }

  /** Copies the list. */
  public ExportHeader {
    nodes = List.copyOf(nodes);
  }

  /** The caveats for a reader of this export, in sentences. */
  public List<String> notes() {
    List<String> notes = new ArrayList<>();
    if (scope.isPart()) {
      notes.add(
          "this file is a part of the log: it holds events from %s to %s"
              .formatted(scope.from(), Objects.requireNonNullElse(scope.to(), created)));
    } else if (scope.archive()) {
      notes.add("this file is an archive: it holds only tasks that ended before " + scope.to());
    } else if (scope.to() != null) {
      notes.add("this file leaves out the events after " + scope.to());
    }
    if (scope.from() != null && !scope.isPart()) {
      notes.add("this file leaves out the tasks that ended before " + scope.from());
    }
    if (!trust.isEndorsed()) {
      notes.add(
          "the root key has not signed the certificate authority, so only the authority's digest"
              + " tells whose file this is");
    }
    return notes;
  }

  byte[] encoded() {
    CborWriter out =
        new CborWriter()
            .array(hasAnnex() ? FIELDS + 1 : FIELDS)
            .text(trust.fleet())
            .bytes(trust.root().encoded())
            .bytes(NodeCertificates.encoded(trust.authority()))
            .bytes(trust.endorsement())
            .integer(created.toEpochMilli())
            .integer(millis(scope.from()))
            .integer(millis(scope.to()))
            .bool(scope.archive())
            .array(nodes.size());
    nodes.forEach(node -> out.bytes(node.encoded()));
    if (hasAnnex()) {
      annex.write(out);
    }
    return out.toBytes();
  }

  boolean hasAnnex() {
    return !annex.equals(ExportAnnex.NONE);
  }

  static ExportHeader decode(byte[] encoded) throws CertificateException {
    CborReader in = new CborReader(encoded, MAX_BYTES);
    boolean hasAnnex = in.array(FIELDS + 1) > FIELDS;
    FleetTrust trust =
        new FleetTrust(
            in.text(MAX_BYTES),
            PublicKeySet.decode(in.bytes(MAX_BYTES)),
            FleetTrust.certificate(in.bytes(MAX_BYTES)),
            in.bytes(MAX_BYTES));
    Instant created = Instant.ofEpochMilli(in.integer(0, Long.MAX_VALUE));
    Scope scope = new Scope(time(in), time(in), in.bool());
    List<NodeCheckpoints> nodes = new ArrayList<>();
    for (int left = in.array(MAX_NODES); left > 0; left--) {
      nodes.add(NodeCheckpoints.decode(in.bytes(NodeCheckpoints.MAX_BYTES)));
    }
    ExportAnnex annex = hasAnnex ? ExportAnnex.read(in) : ExportAnnex.NONE;
    in.end();
    return new ExportHeader(trust, created, scope, nodes, annex);
  }

  private static long millis(@Nullable Instant time) {
    return time == null ? NO_TIME : time.toEpochMilli();
  }

  private static @Nullable Instant time(CborReader in) {
    long millis = in.integer(NO_TIME, Long.MAX_VALUE);
    return millis == NO_TIME ? null : Instant.ofEpochMilli(millis);
  }
}
