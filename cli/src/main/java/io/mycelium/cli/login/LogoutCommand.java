package io.mycelium.cli.login;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.Contexts;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.OutputOptions;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Deletes a context. */
@Command(
    name = "logout",
    description = "Deletes a context with its token, which stays valid until 'token revoke'.",
    mixinStandardHelpOptions = true)
public final class LogoutCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin private final OutputOptions output = new OutputOptions();

  @Parameters(paramLabel = "NAME", arity = "0..1", description = "Default: the current context.")
  private @Nullable String name;

  @Override
  public Integer call() {
    Contexts contexts = Contexts.ofUser();
    String chosen = name == null ? contexts.current() : name;
    if (Contexts.isLocal(chosen)) {
      throw new RefusedException("name the context to delete; 'mycelium context list' shows them");
    }
    contexts.remove(chosen);
    JsonNode deleted = Json.MAPPER.valueToTree(new Resource(chosen, Map.of("deleted", true)));
    spec.commandLine().getOut().println(output.done(deleted, "deleted the context " + chosen));
    return ExitCodes.DONE;
  }
}
