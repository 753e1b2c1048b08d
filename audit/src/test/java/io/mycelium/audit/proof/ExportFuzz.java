package io.mycelium.audit.proof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mycelium.actors.event.AuditSerializer;
import io.mycelium.actors.event.Envelope;
import io.mycelium.actors.event.EventFormatException;
import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.persistence.StoredRow;
import io.mycelium.persistence.audit.ChainVerifier;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A target for a fuzzer: an export or a sealed file, which is refused with an {@link
 * AuditException} or gets a verdict. After a first part {@code events}, each part is a byte for the
 * index and an envelope, and the target chains, writes and signs them.
 */
public final class ExportFuzz {
  private static final int ALL = 1_000;

  /** The kind and length of a record, then an event's index and number. */
  private static final int ID_AT = ExportFile.FRAME_BYTES + 2 * Long.BYTES;

  static final ExportHeader PART =
      new ExportHeader(
          new FleetTrust("test", SignedLog.TRUST.root(), SignedLog.TRUST.authority(), new byte[0]),
          Instant.EPOCH,
          new ExportHeader.Scope(Instant.EPOCH, null, true),
          List.of(),
          ExportAnnex.NONE);

  private ExportFuzz() {}

  /** The signature that the fuzzer looks for. */
  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    List<byte[]> parts =
        Stream.of(new String(input, ISO_8859_1).split("\n~\n", -1))
            .map(part -> part.getBytes(ISO_8859_1))
            .toList();
    Path file = Files.createTempFile("fuzz", ".export");
    try {
      if (new String(parts.getFirst(), ISO_8859_1).equals("events")) {
        writeAndRead(file, chained(parts.subList(1, parts.size())));
      } else {
        read(file, input.clone());
      }
    } finally {
      Files.delete(file);
    }
  }

  private static void read(Path file, byte[] bytes) throws IOException {
    Map<Byte, Integer> records = mendDigests(bytes);
    Files.write(file, bytes);
    try (ExportReader reader = ExportReader.open(file)) {
      Verdict verdict = Verifier.ofFile(file, _ -> {});
      var _ = verdict.facts();
      int sealAt = records.getOrDefault(ExportFile.SEAL, 0);
      String digest = new String(Digest.of(Arrays.copyOf(bytes, sealAt)).bytes(), ISO_8859_1);
      check(
          verdict.fault() != null || new String(bytes, ISO_8859_1).indexOf(digest, sealAt) > 0,
          "an intact file is the one that was signed");
      List<String> ids = reader.persistenceIds("", "", ALL);
      ids.forEach(id -> reader.events(id, 1, Long.MAX_VALUE, ALL));
      reader.eventsAfter(0, "", ALL).forEach(reader::before);
      try (SealedFile sealed = sealed(file, records.getOrDefault(ExportFile.INDEX, 0))) {
        var _ = sealed.persistenceIds("", "", ALL);
        var _ = sealed.eventsOf(new TreeSet<>(ids));
        var _ = sealed.firsts("").toList();
      }
    } catch (AuditException refused) {
      check(String.valueOf(refused.getMessage()).contains(file.toString()), "the file is named");
    }
  }

  /** Gives each event the digest of its bytes; returns the last offset of each kind of record. */
  private static Map<Byte, Integer> mendDigests(byte[] bytes) {
    Map<Byte, Integer> records = new HashMap<>();
    ByteBuffer file = ByteBuffer.wrap(bytes);
    for (int at = ExportFile.BEGIN.length; at + ID_AT + Short.BYTES <= bytes.length; ) {
      long end = at + ExportFile.FRAME_BYTES + Integer.toUnsignedLong(file.getInt(at + 1));
      if (end > bytes.length) {
        break;
      }
      int envelope = at + ID_AT + Short.BYTES + file.getChar(at + ID_AT) + Digest.BYTES;
      if (bytes[at] == ExportFile.EVENT && envelope <= end) {
        byte[] content = Arrays.copyOfRange(bytes, envelope, (int) end);
        file.put(envelope - Digest.BYTES, Digest.of(content).bytes());
      }
      records.put(bytes[at], at);
      at = (int) end;
    }
    return records;
  }

  /** The parts that are envelopes, each with the digest of its entity's last one. */
  private static List<StoredRow> chained(List<byte[]> parts) {
    Map<String, Digest> heads = new HashMap<>();
    List<StoredRow> rows = new ArrayList<>();
    for (byte[] part : parts.stream().filter(each -> each.length > Digest.BYTES).toList()) {
      byte[] bytes = Arrays.copyOfRange(part, 1, part.length);
      try {
        Envelope given = Envelope.decode(bytes);
        byte[] previous = heads.getOrDefault(given.persistenceId(), given.previous()).bytes();
        ByteBuffer.wrap(bytes).put(bytes.length - Digest.BYTES, previous);
        heads.put(given.persistenceId(), Digest.of(bytes));
        rows.add(row(part[0], Envelope.decode(bytes)));
      } catch (EventFormatException refused) {
        // Whole files bring such bytes to the verifier.
      }
    }
    return rows;
  }

  static StoredRow row(long index, Envelope event) {
    return new StoredRow(
        index,
        event.persistenceId(),
        event.sequenceNr(),
        AuditSerializer.ID,
        "envelope",
        event.previous().bytes(),
        event.digest().bytes(),
        event.encoded());
  }

  private static void writeAndRead(Path file, List<StoredRow> rows) throws IOException {
    int indexAt = write(file, rows);
    boolean isIntact = Verifier.ofFile(file, _ -> {}).fault() == null;
    if (IntStream.range(0, rows.size())
        .anyMatch(i -> rows.get(i).ordering() <= (i == 0 ? 0 : rows.get(i - 1).ordering()))) {
      check(!isIntact, "indexes rise from 1 in an intact file");
      return;
    }
    NavigableMap<String, List<StoredRow>> entities =
        new TreeMap<>(rows.stream().collect(Collectors.groupingBy(StoredRow::persistenceId)));
    check(
        isIntact
            || entities.entrySet().stream()
                .map(entity -> ChainVerifier.verify(entity.getKey(), entity.getValue()))
                .anyMatch(ChainVerifier.Verdict.Broken.class::isInstance),
        "a file of intact chains is intact");
    try (SealedFile sealed = sealed(file, indexAt)) {
      check(sealed.eventsAfter(0, "", ALL).equals(rows), "the feed is read as it was written");
      entities.forEach(
          (id, events) ->
              check(
                  sealed.eventsOf(new TreeSet<>(List.of(id))).equals(events),
                  "the index finds the events of " + id));
    }
  }

  /** Writes a signed file without checkpoints, and returns the offset of its index. */
  static int write(Path file, List<StoredRow> rows) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      ExportWriter writer = new ExportWriter(out, PART, List.of(), Optional.empty());
      Map<String, List<Integer>> offsets = new TreeMap<>();
      for (StoredRow row : rows) {
        offsets
            .computeIfAbsent(row.persistenceId(), _ -> new ArrayList<>())
            .add(writer.include(row));
      }
      int indexAt = writer.index(offsets.values().stream().flatMap(List::stream).toList());
      writer.seal(SignedLog.KEY);
      return indexAt;
    }
  }

  private static SealedFile sealed(Path file, int indexAt) {
    byte[] none = new byte[0];
    return new SealedFile(
        file,
        new SealEvent.Seal(Digest.of(none), 0, indexAt, 0, 0, none, Instant.EPOCH, none, none));
  }

  private static void check(boolean holds, String expectation) {
    if (!holds) {
      throw new AssertionError("expected that " + expectation);
    }
  }
}
