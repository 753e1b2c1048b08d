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
 * What a fleet is made of.
 *
 * @param nodes how many
 * @param settings what its operator sets, by key
 * @param components prepared components of the project that are signed and published, by their
 *     names, with their retention
 */
public record FleetPlan(int nodes, Map<String, String> settings, Map<String, String> components) {
  /** Copies the maps. */
  public FleetPlan {
    settings = Map.copyOf(settings);
    components = Map.copyOf(components);
  }

  /** No test waits for the proof of an unload, or sees a download that it did not cause. */
  private static final Map<String, String> SETTINGS =
      Map.of("mycelium.unload.collection-interval", "2s", "mycelium.cache.heal-after", "0s");

  /** A plan for three nodes that publish nothing. */
  public static FleetPlan aFleet() {
    return new FleetPlan(3, SETTINGS, Map.of());
  }

  /** The same with so many nodes. */
  public FleetPlan withNodes(int count) {
    return new FleetPlan(count, settings, components);
  }

  /** The same with one more line in the operator's file. */
  public FleetPlan withSetting(String key, String value) {
    return new FleetPlan(nodes, with(settings, key, value), components);
  }

  /** The same with one more component that is published, for example {@code network-services}. */
  public FleetPlan publishing(String component, String retention) {
    return new FleetPlan(nodes, settings, with(components, component, retention));
  }

  private static Map<String, String> with(Map<String, String> map, String key, String value) {
    Map<String, String> more = new LinkedHashMap<>(map);
    more.put(key, value);
    return more;
  }

  /** Starts it in a new directory; returns when all of its nodes are ready. */
  public Fleet start() {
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

  /** Creates a fleet directory that holds only the operator's file. */
  void writeSettings(Path data) {
    List<String> lines = new ArrayList<>();
    settings.forEach((key, value) -> lines.add(key + " = " + value));
    try {
      // Forced, since a host may lose power.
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
