package io.mycelium.actors.task.body;

import io.mycelium.actors.task.body.NetworkTask.Need;
import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import java.util.Collections;
import java.util.List;
import java.util.Map;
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
 * @param settings the component's live settings for all scopes, by {@code KEY on SCOPE}; for a task
 *     with a key also {@link #FILE}
 */
public record Baseline(
    Version version, boolean aboveBound, List<Need> dependencies, Map<String, String> settings) {
  /**
   * The entry of the settings that has a digest of the component's values in the settings file, as
   * the task's key has them. The values themselves may be secrets, so no event has them.
   */
  public static final String FILE = "mycelium.conf";

  /** Copies the collections; the stored form needs a fixed order. */
  public Baseline {
    dependencies = List.copyOf(dependencies);
    settings = Collections.unmodifiableMap(new TreeMap<>(settings));
  }

  /** The same for tasks that run only where the settings file has the values with this digest. */
  public Baseline withFile(Digest values) {
    Map<String, String> all = new TreeMap<>(settings);
    all.put(FILE, values.hex());
    return new Baseline(version, aboveBound, dependencies, all);
  }

  /** The reason for a failure of work whose baseline can't be kept, with the remedy. */
  public static String lost(String why) {
    return why
        + "; a job or a run keeps the releases and settings of its start, so to take the current ones, start it again, or retry it as a whole with 'job retry JOB' or 'task retry RUN'";
  }

  /** The release of the task's own component, and then the dependencies. */
  public List<Need> releases(ComponentId own) {
    return Stream.concat(
            Stream.of(new Need(own, VersionRange.exactly(version))), dependencies.stream())
        .toList();
  }
}
