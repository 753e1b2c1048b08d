package io.mycelium.testbed;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The configuration of a test fleet.
 *
 * @param nodes the number of nodes
 * @param settings the operator's settings, by key
 * @param components the retention of each first-party component to sign and publish, by name
 * @param folders the test's own components, which are published after those, in this order
 */
public record FleetPlan(
    int nodes, Map<String, String> settings, Map<String, String> components, List<Path> folders) {
  /** Copies the collections. */
  public FleetPlan {
    settings = Map.copyOf(settings);
    components = Map.copyOf(components);
    folders = List.copyOf(folders);
  }

  /** A plan without components of the test's own. */
  public FleetPlan(int nodes, Map<String, String> settings, Map<String, String> components) {
    this(nodes, settings, components, List.of());
  }

  /** Defaults that verify unloads quickly and prevent downloads that the test did not cause. */
  private static final Map<String, String> SETTINGS =
      Map.of("mycelium.unload.collection-interval", "2s", "mycelium.cache.heal-after", "0s");

  /** A plan for three nodes and no published components. */
  public static FleetPlan aFleet() {
    return new FleetPlan(3, SETTINGS, Map.of());
  }

  /** A copy with this number of nodes. */
  public FleetPlan withNodes(int count) {
    return new FleetPlan(count, settings, components, folders);
  }

  /** A copy with one more setting in {@code mycelium.conf}. */
  public FleetPlan withSetting(String key, String value) {
    return new FleetPlan(nodes, with(settings, key, value), components, folders);
  }

  /** A copy that publishes one more component, for example {@code network-services}. */
  public FleetPlan publishing(String component, String retention) {
    return new FleetPlan(nodes, settings, with(components, component, retention), folders);
  }

  /**
   * A copy that also publishes a component of your own, as {@link Publisher#publish(Path)} does.
   */
  public FleetPlan publishing(Path folder) {
    List<Path> more = new ArrayList<>(folders);
    more.add(folder);
    return new FleetPlan(nodes, settings, components, more);
  }

  private static Map<String, String> with(Map<String, String> map, String key, String value) {
    Map<String, String> more = new LinkedHashMap<>(map);
    more.put(key, value);
    return more;
  }

  /** Starts the fleet in a new directory; returns when all nodes are ready. */
  public Fleet start() {
    folders.forEach(Publisher::requireComponent);
    Path work = newFolder("fleet-");
    Path data = work.resolve("fleet");
    writeSettings(data);
    return Fleet.start(this, work, data);
  }

  /** A folder that this process owns, below {@code mycelium.testbed.folder}. */
  static Path newFolder(String prefix) {
    String folder =
        System.getProperty("mycelium.testbed.folder", System.getProperty("java.io.tmpdir"));
    try {
      Path base = Files.createDirectories(Path.of(folder).toAbsolutePath().normalize());
      Orphans.end(base);
      Path work = Files.createTempDirectory(base, prefix);
      Orphans.own(work);
      return work;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Creates a fleet directory that holds only {@code mycelium.conf}. */
  void writeSettings(Path data) {
    List<String> lines = new ArrayList<>();
    settings.forEach((key, value) -> lines.add(key + " = " + value));
    try {
      // Synced to disk, since a host may lose power.
      Files.write(
          Files.createDirectories(data).resolve("mycelium.conf"),
          lines,
          CREATE,
          TRUNCATE_EXISTING,
          WRITE,
          SYNC);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
