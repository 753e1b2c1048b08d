package io.mycelium.distribution.reputation;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a node's observations of its peers across restarts. The file is replaced atomically, and
 * ends with the digest of its content. It is not forced to disk: after a power failure an older
 * version will do, and a damaged one only loses the observations.
 */
public final class ReputationFile {
  private static final Logger LOG = LoggerFactory.getLogger(ReputationFile.class);
  private static final int VERSION = 1;
  private static final int FIELDS = 7;
  private static final int MAX_BYTES = 128 * Reputation.MAX_PEERS;

  /** Evidence is kept in thousandths. */
  private static final double SCALE = 1_000;

  private final Path file;
  private final Reputation reputation;

  /** Loads the file into an empty reputation, which stays empty if there is no file. */
  public ReputationFile(Path file, Reputation reputation) {
    this.file = file;
    this.reputation = reputation;
    if (Files.exists(file)) {
      try {
        reputation.restore(decode(read(file)));
      } catch (IOException | CborException | IllegalArgumentException e) {
        LOG.warn("{} can't be used, so all peer reputations are reset: {}", file, e.toString());
      }
    }
  }

  /** Writes the current observations; after a failure the file is unchanged. */
  public synchronized void keep() {
    try {
      AtomicFile.replace(file, draft -> Files.write(draft, encode(reputation.records())));
    } catch (IOException e) {
      LOG.warn(
          "{} can't be written, so a restart will lose the latest reputations: {}",
          file,
          e.toString());
    }
  }

  private static byte[] read(Path file) throws IOException {
    long size = Files.size(file);
    if (size < Digest.BYTES || size > MAX_BYTES) {
      throw new IOException(
          "it has %d bytes, allowed are %d to %d".formatted(size, Digest.BYTES, MAX_BYTES));
    }
    byte[] all = Files.readAllBytes(file);
    byte[] content = Arrays.copyOf(all, all.length - Digest.BYTES);
    Digest expected = Digest.ofRaw(Arrays.copyOfRange(all, content.length, all.length));
    Digest actual = Digest.of(content);
    if (!actual.equals(expected)) {
      throw new IOException("damaged: expected=%s, actual=%s".formatted(expected, actual));
    }
    return content;
  }

  private static byte[] encode(Map<NodeId, PeerRecord> records) {
    CborWriter out = new CborWriter().array(2).integer(VERSION).array(records.size() * FIELDS);
    records.forEach(
        (peer, record) ->
            out.bytes(HexFormat.of().parseHex(peer.value()))
                .integer(Math.round(record.integrity().good() * SCALE))
                .integer(Math.round(record.integrity().bad() * SCALE))
                .integer(Math.round(record.service().good() * SCALE))
                .integer(Math.round(record.service().bad() * SCALE))
                .integer(record.at().toEpochMilli())
                .integer(record.quarantinedUntil().toEpochMilli()));
    byte[] content = out.toBytes();
    byte[] all = Arrays.copyOf(content, content.length + Digest.BYTES);
    System.arraycopy(Digest.of(content).bytes(), 0, all, content.length, Digest.BYTES);
    return all;
  }

  private static Map<NodeId, PeerRecord> decode(byte[] content) {
    CborReader in = new CborReader(content, MAX_BYTES);
    in.array(2);
    in.literal(VERSION);
    int peers = in.array(Reputation.MAX_PEERS * FIELDS) / FIELDS;
    Map<NodeId, PeerRecord> records = new HashMap<>();
    for (int i = 0; i < peers; i++) {
      NodeId peer = new NodeId(HexFormat.of().formatHex(in.bytes(Digest.BYTES)));
      records.put(peer, new PeerRecord(evidence(in), evidence(in), moment(in), moment(in)));
    }
    in.end();
    return records;
  }

  private static Evidence evidence(CborReader in) {
    return new Evidence(
        in.integer(0, Long.MAX_VALUE) / SCALE, in.integer(0, Long.MAX_VALUE) / SCALE);
  }

  private static Instant moment(CborReader in) {
    return Instant.ofEpochMilli(in.integer(0, Long.MAX_VALUE));
  }
}
