package io.mycelium.consensus.raft;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.mycelium.api.NodeId;
import io.mycelium.api.json.Json;
import io.mycelium.support.Fields;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.util.AtomicFileOutputStream;

/**
 * The member's id and its Raft storage.
 *
 * <p>INVARIANT: an id is used only with the storage that was created for it. A member that has
 * forgotten its votes or entries would break Raft's guarantees.
 *
 * <p>INVARIANT: the storage of an earlier id is never changed or deleted.
 */
final class MemberFiles implements Closeable {
  /** This stored text tells a restore from other reasons for a new id. */
  private static final String RESTORED = "its files come from a backup";

  private final Path root;
  private final NodeId node;
  private final FileChannel lock;
  private String id = "";
  private String group = "";
  private String reason = "";

  /** A directory that an earlier id has used, and its last readable entry. */
  record SetAside(Path directory, Position position) {}

  /** Reads the id, or makes a new one if its storage is gone or belongs to another node. */
  MemberFiles(Path root, NodeId node) throws IOException {
    this.root = Files.createDirectories(root);
    this.node = node;
    lock = FileChannel.open(root.resolve("lock"), CREATE, WRITE);
    try {
      if (lock.tryLock() == null) {
        throw new IOException(
            "%s is in use by another version; keep one resident of advanced-consensus"
                .formatted(root));
      }
      if (!load()) {
        setAsideIncomplete();
      }
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private boolean load() throws IOException {
    if (!Files.exists(file())) {
      return false;
    }
    try {
      Fields fields = Fields.of(Files.readAllBytes(file()));
      id = fields.text("id");
      group = fields.text("group");
      reason = fields.has("reason") ? fields.text("reason") : "";
      return id.startsWith(node.value() + "-") && isIntact();
    } catch (IllegalArgumentException _) {
      return false;
    }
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
      save(id, started, reason);
    }
  }

  /** Why this id is new; empty once it has been a member. */
  String reason() {
    return reason;
  }

  boolean isRestored() {
    return reason.equals(RESTORED);
  }

  /** Records that this id is a member. */
  void joined() throws IOException {
    if (!reason.isEmpty()) {
      save(id, group, "");
    }
  }

  /** Takes the given id. */
  void become(String next, String why) throws IOException {
    save(next, "", why);
  }

  /** Takes a new id, and leaves the storage of the last one as it is. */
  void setAside(String why) throws IOException {
    become(Peer.newId(node), why);
  }

  void setAsideIncomplete() throws IOException {
    setAside(
        "the member has started without data, since %s held no complete files of it"
            .formatted(root));
  }

  /**
   * Takes in the directories of a backup. No member may continue with them, or with its own: the
   * others may have forgotten their votes.
   */
  void restore(Path backup) throws IOException {
    setAside(RESTORED);
    for (Path storage : StoredState.list(backup)) {
      if (Files.isDirectory(storage)) {
        Files.move(storage, root.resolve("restored-" + UUID.randomUUID().toString().substring(24)));
      }
    }
  }

  /** The directory with the most data among those that this id does not use. */
  Optional<SetAside> bestSetAside(String currentGroup) throws IOException {
    List<SetAside> found = new ArrayList<>();
    for (Path storage : StoredState.list(root)) {
      for (Path directory :
          storage.equals(storage(id)) ? List.<Path>of() : StoredState.list(storage)) {
        StoredState stored = new StoredState(directory);
        if (!stored.isEmpty()) {
          Position position =
              stored
                  .position(directory.endsWith(currentGroup))
                  .in(String.valueOf(directory.getFileName()), stored.state().lastToken());
          found.add(new SetAside(directory, position));
        }
      }
    }
    return found.stream().max(Comparator.comparing(SetAside::position));
  }

  private void save(String nextId, String nextGroup, String nextReason) throws IOException {
    Files.createDirectories(root);
    try (var out = new AtomicFileOutputStream(file().toFile())) {
      out.write(Json.bytes(Map.of("id", nextId, "group", nextGroup, "reason", nextReason)));
    }
    id = nextId;
    group = nextGroup;
    reason = nextReason;
  }

  private Path file() {
    return root.resolve("member.json");
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
