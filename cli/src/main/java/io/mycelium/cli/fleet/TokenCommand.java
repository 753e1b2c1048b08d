package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.DirectoryAccess;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.fleet.api.ApiToken;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.SecurityApi;
import io.mycelium.fleet.routes.SecurityApi.TokenFacts;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.FleetTokens;
import io.mycelium.machine.identity.Machine;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for API tokens. The event log records a token's name as the principal. */
@Command(name = "token", description = "Creates, lists and revokes API tokens.")
public final class TokenCommand extends CommandGroup {

  /** The options that limit a token; they need a running node. */
  static final class Limits {
    @Option(
        names = "--ttl",
        paramLabel = "DURATION",
        description = "How long the token is valid, such as 30d (default: until it is revoked).")
    private @Nullable String ttl;

    @Option(
        names = "--components",
        paramLabel = "PATTERNS",
        description =
            "The only components that it may use and read, such as 'acme.*,billing' (default: all).")
    private @Nullable String components;
  }

  public TokenCommand() {
    super("create, list or revoke");
  }

  @Command(
      name = "create",
      description = "Creates a token and prints it, once; use it as MYCELIUM_TOKEN.")
  int create(
      @Mixin FleetCommand verb,
      @Parameters(
              paramLabel = "NAME",
              description = "The token's name, which the event log records as the principal.")
          String name,
      @Option(
              names = "--role",
              required = true,
              paramLabel = "ROLE",
              description = "One of: ${COMPLETION-CANDIDATES}; each includes those before it.")
          Role role,
      @Mixin Limits limits) {
    if (limits.ttl != null || limits.components != null) {
      return createLimited(verb, name, role, limits);
    }
    String token =
        file(verb.fleet)
            .map(file -> file.create(name, role, new SecureRandom()))
            .orElseGet(() -> create(verb.fleet.client(), name, role, limits));
    Optional<String> unshared = whyNotShared(verb.fleet);
    if (file(verb.fleet)
        .filter(
            file ->
                file.all().stream().noneMatch(each -> each.sha256().equals(ApiToken.hash(token))))
        .isPresent()) {
      throw new RefusedException(
          "another machine has created a token '%s' first; revoke it or choose another name"
              .formatted(name));
    }
    int code = verb.done(new Resource(name, Map.of("token", token)), token);
    if (unshared.isPresent()) {
      throw new UndecidedException(
          "the token is valid on this machine only, since %s; the others accept it once a node runs here again"
              .formatted(unshared.get()));
    }
    return code;
  }

  /** A token with limits is issued by the running fleet. */
  private static int createLimited(FleetCommand verb, String name, Role role, Limits limits) {
    FleetOptions fleet = verb.fleet;
    ApiClient client =
        file(fleet).isPresent() ? DirectoryAccess.asMachine(fleet.data()) : fleet.client();

    String token = create(client, name, role, limits);
    return verb.done(new Resource(name, Map.of("token", token)), token);
  }

  private static String create(ApiClient client, String name, Role role, Limits limits) {
    var call =
        SecurityApi.CREATE_TOKEN
            .at(name)
            .query("role", role)
            .query("ttl", limits.ttl)
            .query("components", limits.components);
    return Answers.facts(client.json(call), TokenFacts.Created.class).token();
  }

  @Command(name = "list", description = "Lists the tokens and logins, with their roles and limits.")
  int list(@Mixin FleetCommand verb) {
    JsonNode items =
        file(verb.fleet)
            .map(file -> file.all().stream().map(each -> SecurityApi.shown(each.principal())))
            .<JsonNode>map(tokens -> Json.MAPPER.valueToTree(tokens.toList()))
            .orElseGet(() -> Answers.items(verb.ask(SecurityApi.LIST_TOKENS.at())));
    return verb.list(items, List.of("name", "role", "components", "expires"));
  }

  @Command(
      name = "revoke",
      description = "Revokes a token on all machines within seconds, and ends its open requests.")
  int revoke(@Mixin FleetCommand verb, @Parameters(paramLabel = "NAME") String name) {
    Optional<FleetTokens> file = file(verb.fleet);
    if (file.isEmpty()) {
      verb.ask(SecurityApi.REVOKE_TOKEN.at(name));
    } else if (!file.get().isBeingRevoked(name) || !mayHaveOtherMachines(verb.fleet)) {
      file.get().revoke(name);
    }
    Optional<String> unshared = whyNotShared(verb.fleet);
    if (unshared.isPresent()) {
      throw new UndecidedException(
          "'%s' is revoked on this machine only, since %s; it works on the others until a node runs here again, so repeat the command on a machine whose node runs"
              .formatted(name, unshared.get()));
    }
    String consequence =
        OwnedWork.afterRevocation(
            name,
            () ->
                file.isPresent()
                    ? DirectoryAccess.asMachine(verb.fleet.data())
                    : verb.fleet.client());
    return verb.done(
        new Resource(name, Map.of("revoked", true)), "revoked %s; %s".formatted(name, consequence));
  }

  /** The machine's copy, which needs no token and no running node; empty for a remote fleet. */
  private static Optional<FleetTokens> file(FleetOptions fleet) {
    if (!fleet.isRemote() && fleet.directory().isEmpty()) {
      throw fleet.noFleet();
    }
    return fleet
        .sharedDirectory()
        .filter(here -> !fleet.isForeignUrl() && !here.isWorker())
        .map(FleetDirectory::tokens);
  }

  /** Has a node merge this machine's changed copy; returns why other machines can't know of it. */
  private static Optional<String> whyNotShared(FleetOptions fleet) {
    if (file(fleet).isEmpty() || !mayHaveOtherMachines(fleet)) {
      return Optional.empty();
    }
    try {
      var _ = DirectoryAccess.asMachine(fleet.data()).json(SecurityApi.LIST_TOKENS.at());
      return Optional.empty();
    } catch (RefusedException e) {
      return Optional.of("no node here has passed it on (%s)".formatted(OperatorWords.of(e)));
    }
  }

  /** Workers have no tokens. A restored machine does not know the others before its first start. */
  private static boolean mayHaveOtherMachines(FleetOptions fleet) {
    FleetDirectory here = fleet.directory().orElseThrow();
    return Machine.of(here.root()).filter(Machine::embedded).isEmpty()
        && (fleet.hasOtherMachines()
            || (Machine.of(here.root()).isPresent()
                && here.nodeNames().stream()
                    .allMatch(node -> FleetMember.readCopy(here.node(node)).isEmpty())));
  }
}
