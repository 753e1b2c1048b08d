package io.mycelium.audit.replay;

import io.mycelium.actors.event.EventCodec;
import io.mycelium.actors.keyvalue.KeyValueActor;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.actors.keyvalue.KeyValueState;
import io.mycelium.audit.replay.History.Kind;
import io.mycelium.audit.replay.History.Recorded;
import io.mycelium.audit.setting.SettingChange;
import io.mycelium.audit.setting.SettingId;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** Replays the changes of live settings up to a time. */
record SettingTrail(History history, Instant time) {
  private static final Kind<KeyValueEvent, KeyValueState> STORE =
      new Kind<>(
          Kind.prefixOf(KeyValueActor.KEY),
          EventCodec.of(KeyValueEvent.class),
          KeyValueState.EMPTY);

  /** Shows each change to a visitor, and returns the settings. */
  Map<SettingId, String> replay(BiConsumer<Recorded<?, ?>, SettingChange> visitor) {
    Map<SettingId, String> settings = new TreeMap<>();
    var _ =
        history.replay(
            STORE,
            "core:" + SettingChange.STORE,
            time,
            each -> {
              if (each.event() instanceof KeyValueEvent.Put put) {
                SettingChange change = SettingChange.of(put);
                change.applyTo(settings);
                visitor.accept(each, change);
              }
            });
    return settings;
  }

  /** Collects the changes of a key, and returns its values in a sentence. */
  String explain(String key, BiConsumer<Recorded<?, ?>, String> steps) {
    Map<SettingId, String> settings =
        replay(
            (each, change) -> {
              String who = each.envelope().cause().principal();
              if (change.id().key().equals(key)) {
                steps.accept(
                    each,
                    change.value() == null
                        ? "%s unset %s.".formatted(who, change.id())
                        : "%s set %s to '%s'.".formatted(who, change.id(), change.value()));
              }
            });
    String values =
        settings.entrySet().stream()
            .filter(each -> each.getKey().key().equals(key))
            .map(each -> "'%s' on %s".formatted(each.getValue(), each.getKey().on()))
            .collect(Collectors.joining(", "));
    return "At %s, the live setting %s was %s."
        .formatted(time, key, values.isEmpty() ? "not set" : values);
  }
}
