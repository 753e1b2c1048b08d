package io.mycelium.node.cli.fleet;

import io.mycelium.node.api.Principal;
import io.mycelium.node.api.Resource;
import io.mycelium.node.api.Role;
import io.mycelium.node.api.http.Json;
import io.mycelium.node.api.http.Tokens;
import io.mycelium.node.cli.client.FleetOptions;
import io.mycelium.node.cli.output.ExitCodes;
import io.mycelium.node.cli.output.OutputOptions;
import io.mycelium.node.identity.FleetDirectory;
import io.mycelium.node.identity.FleetTokens;
import io.mycelium.node.operator.RefusedException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The verbs of the API's tokens: their names are the "who" of the log. */
@Command(
    name = "token",
    description = "Creates, lists and revokes API tokens.",
    mixinStandardHelpOptions = true)
public final class TokenCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "missing command: create, list or revoke");
  }

  @Command(
      name = "create",
      description = "Creates a token and prints it, once; use it as MYCELIUM_TOKEN.",
      mixinStandardHelpOptions = true)
  int create(
      @Mixin FleetOptions fleet,
      @Mixin OutputOptions output,
      @Parameters(
              paramLabel = "NAME",
              description = "The token's name, which the event log records as the principal.")
          String name,
      @Option(
              names = "--role",
              required = true,
              paramLabel = "ROLE",
              description = "One of: ${COMPLETION-CANDIDATES}; each includes those before it.")
          Role role) {
    String token = tokens(fleet).create(name, role, new SecureRandom());
    return done(output, new Resource(name, Map.of("token", token)), token);
  }

  @Command(
      name = "list",
      description = "Lists the names and roles of the tokens.",
      mixinStandardHelpOptions = true)
  int list(@Mixin FleetOptions fleet, @Mixin OutputOptions output) {
    List<Resource> items =
        tokens(fleet).all().stream()
            .map(Tokens.Token::principal)
            .map(who -> new Resource(who.name(), Map.of("name", who.name(), "role", roleOf(who))))
            .toList();
    spec.commandLine()
        .getOut()
        .println(output.list(Json.MAPPER.valueToTree(items), List.of("name", "role")));
    return ExitCodes.DONE;
  }

  @Command(
      name = "revoke",
      description = "Revokes a token with immediate effect.",
      mixinStandardHelpOptions = true)
  int revoke(
      @Mixin FleetOptions fleet,
      @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME") String name) {
    tokens(fleet).revoke(name);
    return done(output, new Resource(name, Map.of("revoked", true)), "revoked " + name);
  }

  private int done(OutputOptions output, Resource resource, String sentence) {
    spec.commandLine().getOut().println(output.done(Json.MAPPER.valueToTree(resource), sentence));
    return ExitCodes.DONE;
  }

  private static String roleOf(Principal who) {
    return who.role().name().toLowerCase(Locale.ROOT);
  }

  private static FleetTokens tokens(FleetOptions fleet) {
    return FleetDirectory.open(fleet.data())
        .orElseThrow(() -> new RefusedException("there is no fleet in " + fleet.data()))
        .tokens();
  }
}
