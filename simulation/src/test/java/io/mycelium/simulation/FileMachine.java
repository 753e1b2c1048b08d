package io.mycelium.simulation;

import io.mycelium.actors.agent.file.FileFetcher;
import io.mycelium.actors.agent.file.FileKeeper;
import io.mycelium.actors.agent.file.FilePeers;
import io.mycelium.actors.agent.file.FleetFiles;
import io.mycelium.api.NodeId;
import io.mycelium.audit.saved.SavedFile;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileDownloads;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileLimits;
import io.mycelium.distribution.file.FileReferences;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.FileUploads;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.machine.settings.LogSettings;
import io.mycelium.node.content.KeyRecords;
import io.mycelium.node.content.PlanKeys;
import io.mycelium.node.erasure.ErasureFollower;
import io.mycelium.node.erasure.ErasureOrders;
import io.mycelium.node.erasure.FileEraser;
import io.mycelium.node.erasure.LocalErasure;
import io.mycelium.node.gateway.WorkerUploads;
import io.mycelium.node.log.LogFolder;
import io.mycelium.node.reference.FileIndex;
import io.mycelium.node.reference.ReferenceReader;
import io.mycelium.node.reference.ReferenceSearch;
import io.mycelium.node.worker.WorkerFiles;
import io.mycelium.persistence.SharedRecords;
import io.mycelium.runtime.stream.Link;
import io.mycelium.runtime.stream.MemoryLink;
import io.mycelium.runtime.stream.StreamExchange;
import io.mycelium.runtime.stream.TimedLink;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;

/** One run of a member or a worker in a {@link FileSimulation}, with the product's parts. */
final class FileMachine implements WorkerFiles.Members {
  static final FileLimits LIMITS =
      new FileLimits(NodeBoot.GIB, 0, Duration.ofDays(14), Duration.ZERO);

  final int number;
  final NodeId id;
  final Path root;
  final FileFolder folder;
  final FleetFiles files;
  final FileStore store;
  final LocalErasure local;
  final ErasureFollower follower;
  boolean up = true;

  /** Whether the copies that it orders are delayed. */
  volatile boolean healing;

  private final FileNetwork network;
  private final ReferenceSearch references;
  private final List<Link> links = new ArrayList<>();

  FileMachine(FileNetwork network, int number, Path root, FileWork work) {
    this.network = network;
    this.number = number;
    this.root = root;
    id = new NodeId(Integer.toString(number).repeat(64));
    folder = new FileFolder(root.resolve("files"), LIMITS, _ -> NodeBoot.GIB, this::now);
    FilePeers peers =
        new FilePeers(
            folder,
            () -> network.view(id),
            Map::of,
            (to, request, _) -> network.ask(this, to, request),
            _ -> Optional.empty());
    FileDownloads downloads = new FileDownloads(folder, new SplittableRandom(0), () -> 0);
    files =
        new FleetFiles(
            peers,
            new FileFetcher(
                peers,
                downloads,
                _ -> {
                  throw new IllegalStateException("a simulation has no data plane");
                }));
    store = isMember() ? files : new WorkerFiles(folder, files, this, () -> 0, () -> false);
    LogSettings logs = new LogSettings(1 << 20, 1 << 20, LIMITS.retention());
    local = new LocalErasure(folder, new LogFolder(root.resolve("logs"), logs, this::now), root);
    PlanKeys plans = PlanKeys.of(new KeyRecords(new NoKeys()));
    references =
        new ReferenceSearch(
            new ReferenceReader(work, plans, files::read, _ -> true, _ -> false),
            work,
            new FileIndex(
                new SavedFile(root.resolve("index"), work, () -> ""), files::read, this::now),
            work::hasKey);
    follower =
        new ErasureFollower(
            work,
            root.resolve("applied"),
            new ErasureFollower.Nodes(
                entry -> {
                  eraser(() -> {}).spareUsed(entry.files(), entry.untilMs());
                  return local.applyLate(entry);
                },
                (worker, entry) -> network.find(worker).map(node -> node.local.applyLate(entry)),
                network::memberIds,
                network::ids),
            (_, _) -> {},
            this::now);
  }

  /** The jobs here are plain, so their plans have no keys. */
  private record NoKeys() implements SharedRecords {
    @Override
    public Map<String, String> all(String kind) {
      return Map.of();
    }

    @Override
    public String get(String kind, String name) {
      return "";
    }

    @Override
    public boolean swap(String kind, String name, String expected, String next) {
      return false;
    }
  }

  boolean isMember() {
    return number < FileNetwork.MEMBERS;
  }

  /** The clocks of members differ by less than a second, and those of workers by minutes. */
  Instant now() {
    return Instant.ofEpochMilli(
        network.nowMs + List.of(0, 400, -400, 300_000, -300_000).get(number));
  }

  boolean has(Digest file) {
    return folder.find(file).isPresent();
  }

  /** A keeper whose pass is due. The action runs after it has read the references. */
  FileKeeper keeper(Runnable meanwhile) {
    FileKeeper keeper =
        new FileKeeper(
            files,
            new FileUploads(folder),
            LIMITS,
            () -> {
              Optional<FileReferences> needed = references.reader().ofOpenWork();
              meanwhile.run();
              return needed;
            },
            this::now);
    keeper.eraseBy(eraser(() -> {})::eraseAgain);
    return keeper;
  }

  /** An eraser. The action runs between its search for references and its first order. */
  FileEraser eraser(Runnable meanwhile) {
    ErasureOrders orders =
        new ErasureOrders(
            network,
            network::memberIds,
            () -> {
              meanwhile.run();
              return network.ids();
            });
    return new FileEraser(files, references, orders, network::advance);
  }

  StoredFile store(byte[] content) {
    try {
      StoredFile file = store.add(Files.write(root.resolve("output"), content));
      store.keep(List.of(file));
      return file;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      links.forEach(Link::close);
      links.clear();
    }
  }

  @Override
  public List<NodeId> reachable() {
    return network.runningMembers().stream().map(member -> member.id).toList();
  }

  @Override
  public TimedLink connect(NodeId to) {
    FileMachine member = network.find(to).orElseThrow();
    List<Link> ends = MemoryLink.pair();
    links.addAll(ends);
    WorkerUploads uploads =
        new WorkerUploads(member.folder, new FileUploads(member.folder), member.files);
    // The two ends take turns, so this thread does not affect the order of events.
    Thread.startVirtualThread(
        new FutureTask<>(
            () -> {
              uploads.serve(ends.getLast(), _ -> {});
              return true;
            }));
    return new StreamExchange(_ -> ends.getFirst(), () -> 0).timed(ends.getFirst());
  }

  @Override
  public String toString() {
    return (isMember() ? "member " : "worker ") + number;
  }
}
