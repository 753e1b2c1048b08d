package io.mycelium.machine.backup;

import static io.mycelium.machine.backup.ComponentArchives.BACKUP;
import static io.mycelium.machine.backup.ComponentArchives.RESTORED;
import static io.mycelium.machine.backup.ComponentArchives.SUFFIX;
import static io.mycelium.machine.backup.ComponentArchives.list;

import io.mycelium.distribution.FileTree;
import io.mycelium.machine.identity.DirectoryOwner;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.LockFile;
import io.mycelium.machine.identity.PrivateFiles;
import io.mycelium.machine.settings.NodeFolders;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Collects the files of the components on this machine's nodes, where {@link FleetBackup} finds
 * them until this is closed.
 *
 * <p>A component takes part if its data directory has the folder {@code mycelium-backup}. That can
 * be seen while the fleet is down, and is true of the version that has written the data. On a
 * running node its operation fills the folder; on a stopped one the whole directory is taken. The
 * {@linkplain VolumeArchives volumes of residents} are always taken.
 */
public final class ComponentBackup implements Closeable {
  /** The operation that a component offers. */
  public static final String OPERATION = "mycelium.backup";

  private final FleetDirectory fleet;
  private final FileChannel lock;

  /** The nodes to which each omission applies. */
  private final Map<String, List<String>> leftOut = new TreeMap<>();

  /** The instances that offer a backup, and are left out. */
  private final List<Instance> unsaved = new ArrayList<>();

  /** A component on a node, by their names. */
  public record Instance(String node, String component) {}

  /** The nodes of this machine. */
  public interface Nodes {
    /** Whether the node's process runs. */
    boolean isRunning(String node);

    /** Runs the operation of each instance, and returns the reason for each failure. */
    Map<Instance, String> runOperation(List<Instance> instances) throws InterruptedException;
  }

  /** Waits for the end of another backup of this directory. */
  public ComponentBackup(FleetDirectory fleet) throws IOException {
    this.fleet = fleet;
    DirectoryOwner.requireOrRoot(fleet.root());
    Path file = fleet.root().resolve("backup.lock");
    lock = LockFile.create(file);
    try {
      DirectoryOwner.handOver(fleet.root(), file);
      var _ = lock.lock();
      FileTree.delete(staging(fleet));
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private static Path staging(FleetDirectory fleet) {
    return fleet.root().resolve("backup.components");
  }

  private static Path noStoredFiles(FleetDirectory fleet) {
    return staging(fleet).resolve("no-stored-files");
  }

  /** Asks the warden for a backup without stored files, in a way that an older one ignores. */
  public void leaveOutStoredFiles() {
    PrivateFiles.createDirectories(noStoredFiles(fleet));
    DirectoryOwner.handOver(fleet.root(), staging(fleet));
  }

  /** Whether the running backup is to have the stored files. */
  public static boolean wantsStoredFiles(FleetDirectory fleet) {
    return Files.notExists(noStoredFiles(fleet));
  }

  /** The collected archives, by their names in a backup. */
  static Map<String, Path> collected(FleetDirectory fleet) {
    Map<String, Path> archives = new LinkedHashMap<>();
    for (Path node : list(staging(fleet))) {
      for (Path archive : list(node)) {
        archives.put(
            "nodes/%s/%s/%s"
                .formatted(node.getFileName(), ComponentArchives.WAITING, archive.getFileName()),
            archive);
      }
    }
    return archives;
  }

  /** The data folders that have files, and of which no archive was collected. */
  static List<Instance> omitted(FleetDirectory fleet) {
    List<Instance> omitted = new ArrayList<>();
    for (String node : fleet.nodeNames()) {
      for (Path data : list(ComponentArchives.data(fleet, node))) {
        String name = String.valueOf(data.getFileName());
        if (Files.notExists(staging(fleet).resolve(node).resolve(name + SUFFIX))
            && hasFiles(data)) {
          omitted.add(new Instance(node, name));
        }
      }
    }
    return omitted;
  }

  /** Whether each component that offers its files has provided them. */
  public boolean hasAll() {
    return unsaved.isEmpty();
  }

  /** Records the components that the written backup lacks, for the list of problems. */
  public void recordUnsaved() {
    LastBackup.recordUnsaved(fleet.root(), unsaved);
  }

  /** Collects the files, and returns the omissions with their reasons. */
  public List<String> collect(Nodes nodes) throws IOException, InterruptedException {
    List<Instance> running = new ArrayList<>();
    for (String node : fleet.nodeNames()) {
      // A fleet that has not started since its restore.
      for (Path waiting : list(fleet.node(node).resolve(ComponentArchives.WAITING))) {
        DirectoryOwner.refuseForeignLinks(fleet.root(), List.of(waiting));
        Files.copy(waiting, archive(new Instance(node, ComponentArchives.component(waiting))));
      }
      for (Path data : list(ComponentArchives.data(fleet, node))) {
        DirectoryOwner.refuseForeignLinks(fleet.root(), List.of(data));
        Instance instance = new Instance(node, String.valueOf(data.getFileName()));
        DataFolder offered = new DataFolder(data, BACKUP);
        Optional<String> ofVolumes = VolumeArchives.componentOf(instance.component());
        if (ofVolumes.isPresent()) {
          collectVolumes(instance, data, data.resolveSibling(ofVolumes.get()));
        } else if (!offered.exists()) {
          collectWithoutOperation(instance, data);
        } else if (nodes.isRunning(node)) {
          if (empty(instance, offered)) {
            running.add(instance);
          }
        } else {
          pack(instance, new DataFolder(data, "."));
          if (nodes.isRunning(node)) {
            leaveOut(instance, "the node has started meanwhile; repeat the backup");
          }
        }
      }
    }
    Map<Instance, String> failures = running.isEmpty() ? Map.of() : nodes.runOperation(running);
    for (Instance instance : running) {
      DataFolder folder =
          new DataFolder(
              ComponentArchives.data(fleet, instance.node()).resolve(instance.component()), BACKUP);
      String failure = failures.get(instance);
      if (failure == null) {
        pack(instance, folder);
        if (folder.exists()) {
          var _ = empty(instance, folder);
        }
      } else {
        leaveOut(
            instance, failure + "; repeat the backup, and stop the node first if it fails again");
      }
    }
    // A running warden reads the archives.
    DirectoryOwner.handOver(fleet.root(), staging(fleet));
    return leftOut.entrySet().stream()
        .map(each -> "on %s, %s".formatted(String.join(", ", each.getValue()), each.getKey()))
        .toList();
  }

  private void collectWithoutOperation(Instance instance, Path data) throws IOException {
    DataFolder restored = new DataFolder(data, RESTORED);
    if (restored.exists()) {
      // The component has not run since the restore.
      pack(instance, restored);
    } else if (Files.notExists(archive(instance)) && hasFiles(data)) {
      mention(instance, "the version that ran last offers no backup");
    }
  }

  private void collectVolumes(Instance instance, Path volumes, Path state) throws IOException {
    if (Files.exists(archive(instance)) && list(volumes).isEmpty()) {
      // The archive of a restore still waits, and will take the place of this empty folder.
      return;
    }
    try {
      if (VolumeArchives.pack(volumes, archive(instance))) {
        return;
      }
    } catch (IOException e) {
      leaveOut(instance, e);
      return;
    }
    String why = "they changed during each copy";
    if (new DataFolder(state, BACKUP).exists()) {
      Files.deleteIfExists(archive(instance));
      mention(instance, why + ", so the backup has only what the component offers");
    } else {
      leaveOut(
          instance,
          "%s; stop the node for the backup, let the component offer a dump with the operation %s, or list a disposable volume in 'scratch-volumes'"
              .formatted(why, OPERATION));
    }
  }

  /** The names of a node's data folders that have files which no backup takes. */
  public static List<String> uncovered(NodeFolders node, boolean isWorker) {
    return list(node.data()).stream()
        .filter(data -> (isWorker || !takesPart(data)) && hasFiles(data))
        .map(data -> String.valueOf(data.getFileName()))
        .toList();
  }

  private static boolean takesPart(Path data) {
    return VolumeArchives.componentOf(String.valueOf(data.getFileName())).isPresent()
        || new DataFolder(data, BACKUP).exists()
        || new DataFolder(data, RESTORED).exists();
  }

  /** Whether a folder exists, and has a file at any depth. */
  private static boolean hasFiles(Path data) {
    if (!Files.isDirectory(data)) {
      return false;
    }
    try (Stream<Path> all = Files.walk(data.toRealPath())) {
      return all.anyMatch(ComponentArchives::isFile);
    } catch (IOException | UncheckedIOException _) {
      // The component is changing the folder.
      return true;
    }
  }

  private void pack(Instance instance, DataFolder folder) throws IOException {
    try {
      ComponentArchives.pack(folder, archive(instance));
    } catch (IOException e) {
      leaveOut(instance, e);
    }
  }

  private void leaveOut(Instance instance, IOException e) throws IOException {
    leaveOut(
        instance, "they can't be copied (%s); correct that and repeat the backup".formatted(e));
  }

  private void leaveOut(Instance instance, String why) throws IOException {
    Files.deleteIfExists(archive(instance));
    if (!unsaved.contains(instance)) {
      unsaved.add(instance);
    }
    mention(instance, why);
  }

  private void mention(Instance instance, String why) {
    leftOut
        .computeIfAbsent(
            "the files of %s: %s".formatted(instance.component(), why), _ -> new ArrayList<>())
        .add(instance.node());
  }

  private Path archive(Instance instance) {
    Path folder = staging(fleet).resolve(instance.node());
    PrivateFiles.createDirectories(folder);
    return folder.resolve(instance.component() + SUFFIX);
  }

  private boolean empty(Instance instance, DataFolder folder) throws IOException {
    try {
      folder.empty();
      return true;
    } catch (IOException e) {
      leaveOut(
          instance,
          "%s can't be emptied (%s); correct that and repeat the backup".formatted(BACKUP, e));
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      FileTree.delete(staging(fleet));
    }
  }
}
