package io.mycelium.node.setting;

import io.mycelium.actors.task.body.Work;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.distribution.extension.Setting;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.operator.Spelling;
import io.mycelium.fleet.routes.FleetFileApi;
import io.mycelium.runtime.HeldConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Decides which live settings may be stored. Refusals are {@link IllegalArgumentException}s. */
public final class SettingRules {
  /** The most live settings. */
  public static final int MAX_SETTINGS = FleetFileApi.MAX_SETTINGS;

  /** The list of all settings fits into one answer between nodes. */
  public static final int MAX_CHARACTERS = 256 * 1024;

  private static final Pattern KEY = Pattern.compile("([\\w.-]+:)?[\\w./-]+");

  /** A longer time would overflow a count of nanoseconds. */
  private static final Duration MAX_DURATION = Duration.ofDays(36_500);

  private SettingRules() {}

  /** The id for a key and a scope as they were typed. */
  public static SettingId id(String key, String on, NodeNames names) {
    if (!KEY.matcher(key).matches()) {
      throw new IllegalArgumentException(
          "'%s' is neither KEY nor COMPONENT:KEY; use letters, digits, '.', '_', '/' and '-'"
              .formatted(key));
    }
    if (!on.matches("all|zone=\\S.{0,%d}|node=[\\w.-]+".formatted(Work.MAX_ZONE_LENGTH - 1))) {
      throw new IllegalArgumentException(
          "'%s' is none of all, zone=ZONE and node=NODE".formatted(on));
    }
    return new SettingId(
        SettingId.shortKey(key),
        node(on)
            .flatMap(names::find)
            .map(names.nameOfId()::get)
            .map(name -> "node=" + name)
            .orElse(on));
  }

  /** The node that a scope names. */
  static Optional<String> node(String on) {
    return on.startsWith("node=") ? Optional.of(on.substring("node=".length())) : Optional.empty();
  }

  /** The size of settings, as it counts against {@link #MAX_CHARACTERS}. */
  public static long characters(Map<SettingId, String> all) {
    return all.entrySet().stream()
        .mapToLong(each -> each.getKey().key().length() + each.getValue().length())
        .sum();
  }

  /** Checks a value against the settings that its component declares, if it declares any. */
  static void checkDeclared(SettingId id, String value, List<Setting> declared) {
    if (declared.isEmpty()) {
      return;
    }
    String key = id.name();
    Setting setting =
        declared.stream()
            .filter(each -> each.key().equals(key))
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "%s has no setting '%s'; %s"
                            .formatted(
                                id.component(),
                                key,
                                Spelling.advice(
                                    key, declared.stream().map(Setting::key).toList()))));
    HeldConfiguration reader = new HeldConfiguration(Map.of(key, value));
    Object read =
        switch (setting.type()) {
          case TEXT -> value;
          case NUMBER -> reader.number(key, 0);
          case DECIMAL -> reader.decimal(key, 0);
          case FLAG -> reader.flag(key, false);
          case DURATION -> reader.duration(key, Duration.ZERO);
          case FIXED ->
              throw new IllegalArgumentException(
                  "'%s' can't change while a node runs; set it in mycelium.conf, and run 'mycelium restart' on the node's machine"
                      .formatted(id.key()));
        };
    if (read instanceof Duration time && time.compareTo(MAX_DURATION) > 0) {
      throw new IllegalArgumentException(
          "%s is '%s'; give at most %dd".formatted(id.key(), value, MAX_DURATION.toDays()));
    }
  }
}
