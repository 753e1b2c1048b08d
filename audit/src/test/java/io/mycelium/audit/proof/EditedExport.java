package io.mycelium.audit.proof;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.MerkleRange;
import io.mycelium.persistence.StoredRow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Edits the records of an export by the documented format, without the program's reader. */
final class EditedExport implements Tampering {
  private static final int START_BYTES = "mycelium-export 1\n".length();
  private static final int END_BYTES = "\nend of mycelium-export\n".length();

  private final Path file;
  private final List<byte[]> parts = new ArrayList<>();

  EditedExport(Path file) throws IOException {
    this.file = file;
    ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(file));
    take(in, START_BYTES);
    while (in.remaining() > END_BYTES) {
      take(in, 5 + in.getInt(in.position() + 1));
    }
    take(in, END_BYTES);
  }

  private void take(ByteBuffer in, int length) {
    parts.add(new byte[length]);
    in.get(parts.getLast());
  }

  @Override
  public void delete(StoredRow row) {
    parts.remove(place(row));
  }

  @Override
  public void overwrite(StoredRow row) {
    byte[] id = row.persistenceId().getBytes(UTF_8);
    ByteBuffer body = ByteBuffer.allocate(50 + id.length + row.bytes().length);
    body.putLong(row.ordering()).putLong(row.sequenceNr()).putShort((short) id.length).put(id);
    parts.set(place(row), record('E', body.put(row.digest()).put(row.bytes())));
  }

  /** Replaces an event by its leaf's digest, which leaves the tree as it is. */
  void omit(StoredRow row) {
    var leaf = new MerkleRange(0);
    leaf.addLeaf(ByteBuffer.allocate(40).putLong(row.ordering()).put(row.digest()).array());
    parts.set(
        place(row), record('O', ByteBuffer.allocate(33).put((byte) 0).put(leaf.root().bytes())));
  }

  private static byte[] record(char kind, ByteBuffer body) {
    ByteBuffer record = ByteBuffer.allocate(5 + body.capacity());
    record.put((byte) kind).putInt(body.capacity()).put(body.flip());
    return record.array();
  }

  private int place(StoredRow row) {
    for (int i = 0; ; i++) {
      if (parts.get(i)[0] == 'E' && ByteBuffer.wrap(parts.get(i)).getLong(5) == row.ordering()) {
        return i;
      }
    }
  }

  Path save() throws IOException {
    try (var out = Files.newOutputStream(file)) {
      for (byte[] part : parts) {
        out.write(part);
      }
    }
    return file;
  }
}
