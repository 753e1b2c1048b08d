package io.mycelium.consensus.raft;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.mycelium.api.NodeId;
import io.mycelium.api.json.Json;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.apache.ratis.util.FileUtils;

/**
 * The member's id and its Raft storage.
 *
 * <p>INVARIANT: an id is used only with the storage that was created for it. A member that has
 * forgotten its votes or entries would break Raft's guarantees.
 */
final class MemberFiles implements Closeable {
  private final Path root;
  private final FileChannel lock;
  private String id = "";
  private String group = "";

  /** Reads the id, or makes a new one if its storage is gone or belongs to another node. */
  MemberFiles(Path root, NodeId node) throws IOException {
    this.root = Files.createDirectories(root);
    lock = FileChannel.open(root.resolve("lock"), CREATE, WRITE);
    try {
      if (lock.tryLock() == null) {
        throw new IOException(
            "%s is in use by another version; keep one resident of advanced-consensus"
                .formatted(root));
      }
      if (!load(node)) {
        become(Peer.newId(node));
      }
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private boolean load(NodeId node) throws IOException {
    if (!Files.exists(file())) {
      return false;
    }
    try {
      Fields fields = Fields.of(Files.readAllBytes(file()));
      id = fields.text("id");
      group = fields.text("group");
    } catch (IllegalArgumentException _) {
      return false;
    }
    return id.startsWith(node.value() + "-") && isIntact();
  }

  /** Whether the storage that this id has used is still there. */
  boolean isIntact() {
    return group.isEmpty() || Files.exists(storage(id).resolve(group).resolve("current/raft-meta"));
  }

  String id() {
    return id;
  }

  /** The group whose log is stored here. */
  Optional<String> group() {
    return Optional.of(group).filter(name -> !name.isEmpty());
  }

  /** The directory in which Ratis keeps one directory for the group. */
  Path storage(String member) {
    return root.resolve(member.substring(member.indexOf('-') + 1));
  }

  /** Records that Ratis has created its storage for the group. */
  void started(String started) throws IOException {
    if (!group.equals(started)) {
      save(id, started);
    }
  }

  /** Takes a new id. The storage of the last id that had any is kept for the operator. */
  void become(String next) throws IOException {
    List<Path> kept = List.of(storage(id), storage(next));
    boolean hadData = !group.isEmpty() && isIntact();
    save(next, "");
    if (hadData) {
      try (Stream<Path> all = Files.list(root)) {
        for (Path old :
            all.filter(each -> Files.isDirectory(each) && !kept.contains(each)).toList()) {
          FileUtils.deleteFully(old);
        }
      }
    }
  }

  private void save(String nextId, String nextGroup) throws IOException {
    Files.createDirectories(root);
    try (var out = new AtomicFileOutputStream(file().toFile())) {
      out.write(Json.bytes(Map.of("id", nextId, "group", nextGroup)));
    }
    id = nextId;
    group = nextGroup;
  }

  private Path file() {
    return root.resolve("member.json");
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
