package io.mycelium.actors.task.body;

import io.mycelium.actors.task.body.NetworkTask.Need;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The releases and live settings with which a job or a run began. Each of its tasks carries them,
 * so that neither the task's node nor a later attempt has to look them up.
 *
 * @param version that of the task's own component
 * @param aboveBound whether that version was asked for although the update rules were at an older
 *     one, so that no rollback concerns it
 * @param dependencies one version of each, after its own dependencies
 * @param settings the live settings of all these components for all scopes, by {@code KEY on
 *     SCOPE}, and their {@linkplain #files values in the settings file}
 */
public record Baseline(
    Version version, boolean aboveBound, List<Need> dependencies, Map<String, String> settings) {
  /** Has no pin of its own, and is no canary. */
  public static final NodeId ANY_NODE = new NodeId("0".repeat(Digest.HEX_LENGTH));

  /** Begins no live setting, since a key has no space. */
  private static final String FILE = "mycelium.conf for ";

  /** Copies the collections; the stored form needs a fixed order. */
  public Baseline {
    dependencies = List.copyOf(dependencies);
    settings = Collections.unmodifiableMap(new TreeMap<>(settings));
  }

  /** The node whose update rules choose and judge the baseline of a task. */
  public static NodeId nodeOf(NetworkTask task) {
    return Objects.requireNonNullElse(task.work().requirements().node(), ANY_NODE);
  }

  /** The same for tasks that run only where the settings file has the values with this digest. */
  public Baseline withFile(ComponentId component, Digest values) {
    Map<String, String> all = new TreeMap<>(settings);
    all.put(FILE + component, values.hex());
    return new Baseline(version, aboveBound, dependencies, all);
  }

  /**
   * The digest of each component's values in the settings file. The values themselves may be
   * secrets, so no event has them.
   */
  public static Map<ComponentId, String> files(Map<String, String> settings) {
    Map<ComponentId, String> files = new TreeMap<>();
    settings.forEach(
        (key, digest) -> {
          if (key.startsWith(FILE)) {
            files.put(new ComponentId(key.substring(FILE.length())), digest);
          }
        });
    return files;
  }

  /** The live ones among a baseline's settings. */
  public static Map<String, String> live(Map<String, String> settings) {
    Map<String, String> live = new TreeMap<>(settings);
    live.keySet().removeIf(key -> key.startsWith(FILE));
    return live;
  }

  /** The reason for a failure of work whose baseline can't be kept, with the remedy. */
  public static String lost(String why) {
    return why + "; 'job retry JOB' or 'task retry RUN' takes the current releases and settings";
  }

  /** The release of the task's own component, and then the dependencies. */
  public List<Need> releases(ComponentId own) {
    return Stream.concat(
            Stream.of(new Need(own, VersionRange.exactly(version))), dependencies.stream())
        .toList();
  }
}
