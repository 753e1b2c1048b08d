package io.mycelium.cli.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.SettingsApi;
import io.mycelium.fleet.routes.SettingsApi.SettingBody;
import io.mycelium.fleet.routes.SettingsApi.SettingFacts;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes and shows the live settings. */
@Command(
    name = "config",
    description = "Changes settings of nodes and components without a restart.")
public final class ConfigCommand extends CommandGroup {
  private static final String KEY = "A key of nodes such as instance.idle-grace, or COMPONENT:KEY.";
  private static final String PREFIX = "Only the keys that begin like this.";
  private static final String ON = "all (default), zone=ZONE or node=NODE; the narrowest wins.";

  public ConfigCommand() {
    super("set, unset, get or history");
  }

  @Command(name = "set", description = "Sets a value. A machine's own mycelium.conf still wins.")
  int set(
      @Mixin FleetCommand verb,
      @Parameters(index = "0", paramLabel = "KEY", description = KEY) String key,
      @Parameters(
              index = "1",
              paramLabel = "VALUE",
              description = "The event log keeps it, so give no secret.")
          String value,
      @Option(names = "--on", paramLabel = "NODES", description = ON) @Nullable String on) {
    SettingBody body = new SettingBody(key, scope(verb.fleet, on), value, false);
    JsonNode answer = verb.ask(SettingsApi.CHANGE_SETTING.at().body(body));
    SettingFacts setting = Answers.facts(answer, SettingFacts.class);
    String note =
        setting.overruled() ? "; but on %s, %s".formatted(setting.node(), setting.effect()) : "";
    if (key.equals("journal.retention")) {
      verb.note(
          "note: work that ended longer ago than a retention can't be retried or reused, and runs again if its id is submitted again; 0s keeps all");
    }
    return verb.done(answer, "set " + Answers.name(answer) + note);
  }

  @Command(name = "unset", description = "Removes a value.")
  int unset(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "KEY", description = KEY) String key,
      @Option(names = "--on", paramLabel = "NODES", description = ON) @Nullable String on) {
    SettingBody body = new SettingBody(key, scope(verb.fleet, on), "", true);
    ApiClient client = verb.fleet.client();
    List<Resource> before = client.send(SettingsApi.LIST_SETTINGS.at().query("key", key)).items();
    JsonNode answer = client.json(SettingsApi.CHANGE_SETTING.at().body(body));
    String name = Answers.name(answer);
    return verb.done(
        answer,
        before.stream().anyMatch(each -> each.name().equals(name))
            ? "unset " + name
            : name + " was not set; 'mycelium config get' lists the settings");
  }

  @Command(
      name = "get",
      description = "Lists the values, and their effect on the node that is asked.")
  int get(
      @Mixin FleetCommand verb,
      @Parameters(arity = "0..1", paramLabel = "KEY", description = PREFIX) @Nullable String key) {
    return verb.list(
        SettingsApi.LIST_SETTINGS.at().query("key", key),
        List.of("key", "on", "value", "node", "effect"));
  }

  @Command(name = "history", description = "Lists who changed which value, and when.")
  int history(
      @Mixin FleetCommand verb,
      @Parameters(arity = "0..1", paramLabel = "KEY", description = PREFIX) @Nullable String key) {
    return verb.list(
        SettingsApi.LIST_SETTING_CHANGES.at().query("key", key),
        List.of("revision", "time", "principal", "change", "key", "on", "value"));
  }

  /** Requires {@code --on} beside {@code --node}, whose user hardly means the whole fleet. */
  private static String scope(FleetOptions fleet, @Nullable String on) {
    if (on == null && fleet.nodeHint("").isPresent()) {
      throw new RefusedException(
          "--node only chooses the node to ask; add --on node=NODE, or --on all");
    }
    return Objects.requireNonNullElse(on, SettingsApi.ALL);
  }
}
