package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import io.mycelium.actors.instance.ComponentSettings;
import io.mycelium.actors.task.LostAfter;
import io.mycelium.actors.task.QueueLimits;
import io.mycelium.fleet.operator.Spelling;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The keys that can change while a node runs, and the checks of their values. */
public final class LiveKeys {
  /** The key that lists the arguments which are not searched for secrets. */
  public static final String PUBLIC_ARGUMENTS = "tasks.public-arguments";

  private static final String LABELS = "labels.";
  private static final String CAPABILITIES = "capabilities";

  /**
   * The keys below {@code mycelium}. None makes the fleet trust anything more, and only ignoring a
   * lost sealed file makes it delete data.
   */
  private static final List<String> OF_NODES =
      List.of(
          CAPABILITIES,
          "cpus",
          "files.keep-free",
          "files.max-bytes",
          "instance.drain-deadline",
          "instance.idle-grace",
          "journal.retention",
          RetentionSettings.FOLDER,
          LABELS + "NAME",
          "problems.accept-until",
          "problems.backup-age",
          "problems.held-up-after",
          "problems.ignore",
          "programs.max-running",
          "tasks.erasable",
          "tasks.lost-after",
          "tasks.max-waiting",
          "tasks.max-waiting-input",
          PUBLIC_ARGUMENTS);

  private LiveKeys() {}

  /** Whether new tasks are erasable. */
  public static boolean erasesTasks(Config settings) {
    return settings.getBoolean("mycelium.tasks.erasable");
  }

  /** The names of the arguments that may look like secrets. */
  public static Set<String> publicArguments(Config settings) {
    return Set.copyOf(List.of(settings.getString("mycelium." + PUBLIC_ARGUMENTS).split("[,\\s]+")));
  }

  /** The settings with one value of the node replaced; refuses a wrong key or value. */
  public static Config with(Config settings, String key, String value) {
    boolean isLabel = key.startsWith(LABELS);
    if (!isLabel && !OF_NODES.contains(key)) {
      throw new IllegalArgumentException(
          leaves(settings.getObject("mycelium")).anyMatch(key::equals)
              ? "'%s' can't change while a node runs; set it in mycelium.conf, and run 'mycelium restart' on the node's machine"
                  .formatted(key)
              : "there is no live setting '%s'; besides COMPONENT:KEY, %s"
                  .formatted(key, Spelling.advice(key, OF_NODES)));
    }
    String path = isLabel ? LABELS + ConfigUtil.quoteString(key.substring(LABELS.length())) : key;
    Object plain =
        key.equals(CAPABILITIES)
            ? Stream.of(value.split("[\\[\\],\\s]")).filter(each -> !each.isEmpty()).toList()
            : value;
    Config changed =
        settings.withValue(
            "mycelium." + path, ConfigValueFactory.fromAnyRef(plain, "'" + value + "'"));
    try {
      var _ = NodeSettings.from(changed);
      var _ = ComponentSettings.from(changed);
      var _ = QueueLimits.from(changed);
      var _ = LostAfter.from(changed);
      var _ = ProblemSettings.from(changed);
      var _ = ProblemTimes.from(changed);
      var _ = RetentionSettings.from(changed);
      var _ = erasesTasks(changed);
    } catch (ConfigException e) {
      throw new IllegalArgumentException(
          "%s can't be '%s'; give a value like '%s'"
              .formatted(key, value, settings.getString("mycelium." + path)),
          e);
    }
    return changed;
  }

  /**
   * The keys that a machine's own file sets or removes for a node, those of components as {@code
   * COMPONENT:KEY}.
   *
   * @param started all settings of the node, which resolve the file's substitutions
   */
  public static Set<String> setIn(Path file, String node, Config started) {
    Config own =
        MemberSettings.forNode(node, OperatorFile.resolved(SettingsFile.parse(file), started));
    Set<String> keys = new HashSet<>();
    if (own.root().get("mycelium") instanceof ConfigObject all) {
      leaves(all).forEach(keys::add);
      if (all.get("configuration") instanceof ConfigObject components) {
        components.forEach(
            (component, values) -> {
              if (values instanceof ConfigObject object) {
                leaves(object).forEach(key -> keys.add(component + ":" + key));
              }
            });
      }
    }
    return keys;
  }

  private static Stream<String> leaves(ConfigObject object) {
    return object.entrySet().stream()
        .flatMap(
            each ->
                each.getValue() instanceof ConfigObject inner
                    ? leaves(inner).map(rest -> each.getKey() + "." + rest)
                    : Stream.of(each.getKey()));
  }
}
