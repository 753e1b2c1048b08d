package io.mycelium.cli.secret;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.ComponentId;
import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.Call;
import io.mycelium.fleet.routes.Operation;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.fleet.routes.SecurityApi.SecretFacts;
import io.mycelium.runtime.port.PortNames;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Sets, lists and removes secrets. A value is never an argument, where other users could see it.
 */
@Command(name = "secret", description = "Sets, lists and removes the secrets of components.")
public final class SecretCommand extends CommandGroup {

  public SecretCommand() {
    super("set, list or remove");
  }

  @Command(
      name = "set",
      description =
          "Sets a secret from standard input, a prompt or a file. Java components see it at once, programs when they start.")
  int set(
      @Mixin FleetCommand verb,
      @Parameters(index = "0", paramLabel = "COMPONENT") String component,
      @Parameters(index = "1", paramLabel = "NAME") String name,
      @Parameters(index = "2", arity = "0..1", hidden = true) @Nullable String value,
      @Mixin SecretInput input) {
    if (value != null) {
      throw new RefusedException(
          "other users can see arguments: give the value on standard input, or with --file");
    }
    var call = call(SecurityApi.SET_SECRET, component, name);
    ApiClient client = verb.fleet.client();
    verb.done(
        client.json(call.body(input.read())), "set secret %s of %s".formatted(name, component));
    return noteStale(verb, component);
  }

  @Command(name = "list", description = "Lists secrets, without their values.")
  int list(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "COMPONENT", arity = "0..1") @Nullable String component) {
    List<JsonNode> items =
        Answers.items(verb.ask(SecurityApi.LIST_SECRETS.at()))
            .valueStream()
            .filter(
                each ->
                    component == null
                        || Answers.facts(each, SecretFacts.class).component().equals(component))
            .toList();
    return verb.list(items, List.of("component", "name", "version"));
  }

  @Command(name = "remove", description = "Removes a secret.")
  int remove(
      @Mixin FleetCommand verb,
      @Parameters(index = "0", paramLabel = "COMPONENT") String component,
      @Parameters(index = "1", paramLabel = "NAME") String name) {
    verb.done(
        call(SecurityApi.REMOVE_SECRET, component, name),
        "removed secret %s of %s".formatted(name, component));
    return noteStale(verb, component);
  }

  private static <B> Call<B, Resource> call(
      Operation<B, Resource> operation, String component, String name) {
    return Refusals.ofIllegal(
        () -> operation.at(new ComponentId(component), PortNames.checked("secret name", name)));
  }

  private int noteStale(FleetCommand verb, String component) {
    StaleSecrets.of(verb.fleet, new ComponentId(component))
        .forEach(line -> note(TerminalText.line(line)));
    return ExitCodes.DONE;
  }
}
