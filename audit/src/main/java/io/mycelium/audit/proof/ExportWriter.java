package io.mycelium.audit.proof;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.audit.proof.SealEvent.Seal;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.MerkleRange;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.persistence.StoredRow;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes an export. Every leaf of the feed must be passed in order, included or omitted. */
final class ExportWriter {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int EVENT_FIELD_BYTES = 2 * Long.BYTES + Short.BYTES + Digest.BYTES;

  private final MessageDigest sha256 = Digest.sha256();
  private final DataOutputStream out;
  private final Set<Long> checkpointSizes;
  private MerkleRange omitted = new MerkleRange(0);

  /**
   * A writer whose file shows the root at each checkpoint, and after each of {@code sizes} leaves.
   *
   * @param start the leaves up to this seal are left out, and not passed
   */
  ExportWriter(OutputStream target, ExportHeader header, List<Long> sizes, Optional<Seal> start)
      throws IOException {
    out =
        new DataOutputStream(
            new BufferedOutputStream(new DigestOutputStream(target, sha256), BUFFER_BYTES));
    checkpointSizes =
        header.nodes().stream()
            .flatMap(node -> node.signed().stream())
            .map(signed -> Checkpoint.read(signed).size())
            .collect(Collectors.toCollection(() -> new HashSet<>(sizes)));
    out.write(
        header.scope().isPart()
            ? ExportFile.BEGIN_OF_PART
            : header.hasAnnex() ? ExportFile.BEGIN_WITH_ANNEX : ExportFile.BEGIN);
    write(ExportFile.HEADER, header.encoded());
    if (start.isPresent()) {
      omitted = start.get().tree();
      writeOmitted(omitted.end());
    }
  }

  /** Returns the offset of the record, which is right for the first 2 GiB. */
  int include(StoredRow row) throws IOException {
    writeOmitted(omitted.end() + 1);
    int offset = out.size();
    byte[] entity = row.persistenceId().getBytes(UTF_8);
    out.writeByte(ExportFile.EVENT);
    out.writeInt(EVENT_FIELD_BYTES + entity.length + row.bytes().length);
    out.writeLong(row.ordering());
    out.writeLong(row.sequenceNr());
    out.writeShort(entity.length);
    out.write(entity);
    out.write(Arrays.copyOf(row.digest(), Digest.BYTES));
    out.write(row.bytes());
    return offset;
  }

  /** Writes the offsets of all events in the order of their entities; returns its own offset. */
  int index(List<Integer> offsets) throws IOException {
    writeOmitted(omitted.end());
    int offset = out.size();
    ByteBuffer body = ByteBuffer.allocate(offsets.size() * Integer.BYTES);
    offsets.forEach(body::putInt);
    write(ExportFile.INDEX, body.array());
    return offset;
  }

  void omit(Leaf leaf) throws IOException {
    omitted.addLeaf(leaf.bytes());
    // A subtree across a checkpoint would hide the root that it signs.
    if (checkpointSizes.contains(omitted.end())) {
      writeOmitted(omitted.end());
    }
  }

  /** Signs what was written and ends the file; the target stays open. */
  void seal(NodeKey key) throws IOException {
    writeOmitted(omitted.end());
    out.flush();
    write(
        ExportFile.SEAL,
        new CborWriter()
            .array(ExportFile.SEAL_FIELDS)
            .bytes(key.certificate())
            .bytes(key.sign(ExportFile.SEAL_DOMAIN, sha256.digest()))
            .toBytes());
    out.write(ExportFile.END);
    out.flush();
  }

  private void writeOmitted(long nextStart) throws IOException {
    for (MerkleRange.Subtree subtree : omitted.subtrees()) {
      out.writeByte(ExportFile.OMITTED);
      out.writeInt(1 + Digest.BYTES);
      out.writeByte(subtree.level());
      out.write(subtree.digest());
    }
    omitted = new MerkleRange(nextStart);
  }

  private void write(byte kind, byte[] body) throws IOException {
    out.writeByte(kind);
    out.writeInt(body.length);
    out.write(body);
  }
}
