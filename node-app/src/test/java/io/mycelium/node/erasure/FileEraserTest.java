package io.mycelium.node.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.actors.agent.file.FileFetcher;
import io.mycelium.actors.agent.file.FileNodes;
import io.mycelium.actors.agent.file.FilePeers;
import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.instance.ListedFiles;
import io.mycelium.actors.instance.TaskFile;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.actors.task.TaskReply;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.audit.proof.H2Log;
import io.mycelium.audit.proof.SignedLog;
import io.mycelium.distribution.file.FileDownloads;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.node.log.RelayedLogs;
import io.mycelium.persistence.JournalReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Erasures on the real folder of a single member. */
final class FileEraserTest {
  private static final NodeId NODE = new NodeId("a".repeat(64));

  private final H2Log h2;
  private final SignedLog log;
  private final FileFolder folder;
  private final FileDownloads downloads;
  private final FleetFiles files;
  private Instant now = Instant.parse("2027-01-01T00:00:00Z");
  private Runnable beforeDeletion = () -> {};

  FileEraserTest(@TempDir Path journal, @TempDir Path node) {
    h2 = new H2Log(journal);
    log = new SignedLog(h2.store(), node);
    FileLimits limits = new FileLimits(1L << 30, 0, Duration.ofDays(14), Duration.ZERO);
    folder = new FileFolder(node.resolve("files"), limits, _ -> 1L << 40, () -> now);
    FileNodes alone = new FileNodes(NODE, Map.of(NODE, new FileNodes.Node("", "", false, 1)), 1);
    FilePeers peers =
        new FilePeers(folder, () -> alone, Map::of, (_, _, _) -> noPeer(), _ -> Optional.empty());
    downloads = new FileDownloads(folder, new SecureRandom(), System::nanoTime);
    files = new FleetFiles(peers, new FileFetcher(peers, downloads, _ -> noPeer()));
  }

  private static <T> T noPeer() {
    throw new AssertionError("there is no other node");
  }

  @AfterEach
  void stop() {
    downloads.close();
    h2.close();
  }

  @Test
  void fileRenewedDuringAnErasure_isReported_andARepetitionFindsItWithoutItsList(@TempDir Path temp)
      throws IOException {
    StoredFile file = files.add(Files.writeString(temp.resolve("ada"), "Ada"));
    List<TaskFile> lists =
        ListedFiles.pack(List.of(TaskFile.of("ada", file)), 0, list -> files.write(List.of(list)));
    Target target =
        new Target(
            new TaskId("job.people"), List.of(), Set.copyOf(lists), List.of(), () -> {}, List.of());
    beforeDeletion =
        () -> {
          now = now.plusSeconds(1);
          files.keep(List.of(file));
        };

    TasksApi.ErasureFacts first = erase(target);

    assertThat(folder.has(file)).isTrue();
    assertThat(folder.find(lists.getFirst().digest())).isEmpty();
    assertThat(first.notes()).singleElement().asString().contains("1 of its files", "repeat");

    beforeDeletion = () -> {};
    assertThat(erase(target).notes()).noneMatch(note -> note.contains("repeat"));
    assertThat(folder.has(file)).isFalse();
  }

  private TasksApi.ErasureFacts erase(Target target) {
    JournalReader journal = h2.store().reader();
    StoredTaskKeys keys =
        new StoredTaskKeys(h2.store().records(), Runnable::run, new SecureRandom());
    Tally tally = new Tally();
    new TaskEraser(
            journal,
            () -> log.proof().withSealed(Instant.MAX),
            (task, _) -> new TaskReply.Unknown(task),
            keys,
            new FileEraser(
                journal, keys, files, () -> Optional.of(Set.of()), RelayedLogs.Relay.NONE, Set::of))
        .erase(target, new ErasureLog(journal, this::appendAndApply), tally);
    return tally.result(List.of());
  }

  private void appendAndApply(Erasure entry) {
    byte[] json = entry.json().getBytes(StandardCharsets.UTF_8);
    log.write(
        Erasure.ENTITY,
        EventCodec.of(KeyValueEvent.class),
        List.of(new KeyValueEvent.Put(Erasure.KEY, json, 1)));
    if (entry.done()) {
      beforeDeletion.run();
      entry.files().forEach(file -> folder.erase(file, entry.untilMs()));
    }
  }
}
