package io.mycelium.audit.setting;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.fleet.api.Json;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of one change.
 *
 * @param value null if the setting is removed
 */
public record SettingChange(SettingId id, @Nullable String value) {
  /** The name of the core's key-value store. */
  public static final String STORE = "settings";

  /** The key to which every change is written. */
  public static final String KEY = "change";

  /** Reads a stored value. */
  public static SettingChange of(KeyValueEvent.Put put) {
    JsonNode json = Json.readObject(put.value(), "a change of a setting");
    return new SettingChange(
        new SettingId(json.path("key").asText(), json.path("on").asText()),
        json.path("value").textValue());
  }

  /** The value to store. */
  public byte[] encoded() {
    return Json.write(
            Json.MAPPER
                .createObjectNode()
                .put("key", id.key())
                .put("on", id.on())
                .put("value", value))
        .getBytes(UTF_8);
  }

  /** Makes the change in these settings. */
  public void applyTo(Map<SettingId, String> settings) {
    if (value == null) {
      settings.remove(id);
    } else {
      settings.put(id, value);
    }
  }
}
