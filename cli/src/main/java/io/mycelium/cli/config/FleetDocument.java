package io.mycelium.cli.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.audit.setting.SettingId;
import io.mycelium.cli.bundle.YamlField;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.routes.FleetFile;
import io.mycelium.fleet.routes.FleetFile.WebhookEntry;
import io.mycelium.fleet.routes.FleetFileApi.FleetChangeFacts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A fleet file that was read, with all its YAML documents joined.
 *
 * @param places the field of each entry, by its section and name
 * @param warnings about values of inputs that stay strings
 */
record FleetDocument(FleetFile file, Map<List<String>, YamlField> places, List<String> warnings) {
  private static final String SETTINGS = "settings";

  static FleetDocument of(List<YamlField> documents) {
    ObjectNode all = Json.MAPPER.createObjectNode();
    Map<List<String>, YamlField> places = new HashMap<>();
    YamlRecords reader = new YamlRecords(FleetFile.class);
    for (YamlField document : documents) {
      JsonNode json = reader.read(document);
      document
          .fields()
          .forEach(
              (section, entries) ->
                  YamlRecords.entries(entries)
                      .forEach(
                          (name, entry) -> {
                            if (section.equals(SETTINGS)) {
                              YamlRecords.entries(entry)
                                  .forEach(
                                      (key, value) ->
                                          place(
                                              places,
                                              List.of(section, new SettingId(key, name).toString()),
                                              value));
                            } else {
                              place(places, List.of(section, name), entry);
                            }
                            all.withObjectProperty(section)
                                .withObjectProperty(name)
                                .setAll((ObjectNode) json.path(section).path(name));
                          }));
    }
    return new FleetDocument(Records.read(all, FleetFile.class), places, reader.warnings());
  }

  private static void place(
      Map<List<String>, YamlField> places, List<String> entry, YamlField field) {
    if (field.isNull()) {
      throw field.refusal("it has no value; give one, '' for an empty text, or remove the line");
    }
    YamlField earlier = places.put(entry, field);
    if (earlier != null) {
      throw field.refusal(
          "it is also in %s, line %d; remove one".formatted(earlier.file(), earlier.line()));
    }
  }

  /** The document with each {@code url-env} replaced by the URL in that variable. */
  FleetDocument withUrls(Function<String, @Nullable String> environment) {
    Map<String, WebhookEntry> webhooks =
        new TreeMap<>(Objects.requireNonNullElse(file.webhooks(), Map.of()));
    webhooks.replaceAll(
        (name, entry) -> entry.urlEnv().isEmpty() ? entry : withUrl(name, entry, environment));
    return new FleetDocument(file.withWebhooks(webhooks), places, warnings);
  }

  private WebhookEntry withUrl(
      String name, WebhookEntry entry, Function<String, @Nullable String> environment) {
    YamlField place = Objects.requireNonNull(places.get(List.of("notify", name)));
    if (!entry.url().isEmpty() || !entry.urlEnv().matches("\\w+")) {
      throw place.refusal("give either 'url', or the name of a variable as 'url-env'");
    }
    String url = environment.apply(entry.urlEnv());
    if (url == null || url.isBlank()) {
      throw place.refusal(
          "the variable %s is not set; set it, or remove 'url-env' to keep the stored URL"
              .formatted(entry.urlEnv()));
    }
    return new WebhookEntry(url, "", entry.format(), entry.problems(), entry.heartbeat());
  }

  /** The fleet's refusal of an entry, with its line if the file has the entry. */
  String refusal(FleetChangeFacts refused) {
    YamlField field = places.get(List.of(refused.section(), refused.entry()));
    String reason = String.join("; ", refused.details());
    return field == null
        ? "removing %s '%s': %s".formatted(refused.section(), refused.entry(), reason)
        : String.valueOf(field.refusal(reason).getMessage());
  }
}
