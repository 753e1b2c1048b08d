package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.CommandGroup;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.fleet.routes.MachinesApi;
import io.mycelium.fleet.routes.MachinesApi.JoinTokenFacts;
import io.mycelium.fleet.routes.MachinesApi.JoinTokenOrder;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The tokens with which machines join. */
@Command(
    name = "join-token",
    description = "Creates, lists and revokes the tokens with which machines join.")
public final class JoinTokenCommand extends CommandGroup {

  private static final Duration USUAL_ABSENCE = Duration.ofMinutes(10);

  private static final List<String> COLUMNS =
      List.of(
          "id",
          "expires",
          "uses",
          "used",
          "zone",
          "authority",
          "worker",
          "promotable",
          "creator",
          "forget-after-seconds");

  public JoinTokenCommand() {
    super("create, list or revoke");
  }

  /** The limits of a new token. */
  static final class Limits {
    @Option(
        names = "--ttl",
        paramLabel = "DURATION",
        defaultValue = "24h",
        description = "How long it is valid (default: ${DEFAULT-VALUE}).")
    private Duration ttl = Duration.ZERO;

    @Option(
        names = "--uses",
        paramLabel = "N",
        defaultValue = "1",
        description = "How many machines it admits (default: ${DEFAULT-VALUE}).")
    private int uses;

    @Option(names = "--zone", paramLabel = "ZONE", description = "The zone of those machines.")
    private String zone = "";

    @Option(
        names = "--authority",
        description =
            "Gives them the key of the certificate authority, so that they can admit machines and renew certificates.")
    private boolean authority;

    @Option(
        names = "--worker",
        description =
            "Admits only workers, so that the token never yields the login of the journal's database.")
    private boolean worker;

    @Option(
        names = "--promotable",
        description =
            "Like --worker, but a fleet on PostgreSQL or Cassandra that lacks a sclerotium may make such a worker a member, which gets that login.")
    private boolean promotable;

    @Option(
        names = "--ephemeral",
        description =
            "Like --worker, but the fleet removes such a worker once it has been lost for --forget-after.")
    private boolean ephemeral;

    @Option(
        names = "--forget-after",
        paramLabel = "DURATION",
        description =
            "How long an ephemeral worker may be lost (default: 10m); implies --ephemeral.")
    private @Nullable Duration forgetAfter;

    @Nullable Long forgetAfterSeconds() {
      return ephemeral || forgetAfter != null
          ? Objects.requireNonNullElse(forgetAfter, USUAL_ABSENCE).toSeconds()
          : null;
    }
  }

  @Command(name = "create", description = "Prints a new join token. It is shown only once.")
  int create(@Mixin FleetCommand verb, @Mixin Limits limits) {
    var order =
        new JoinTokenOrder(
            limits.ttl.toSeconds(),
            limits.uses,
            limits.zone,
            limits.authority,
            limits.worker,
            limits.promotable,
            limits.forgetAfterSeconds());
    JsonNode token = verb.ask(MachinesApi.CREATE_JOIN_TOKEN.at().body(order));
    return verb.done(
        token, Objects.requireNonNull(Answers.facts(token, JoinTokenFacts.class).token()));
  }

  @Command(name = "list", description = "Lists the join tokens, without their secrets.")
  int list(@Mixin FleetCommand verb) {
    return verb.list(MachinesApi.LIST_JOIN_TOKENS.at(), COLUMNS);
  }

  @Command(
      name = "revoke",
      description = "Deletes a join token. The machines that it has admitted stay.")
  int revoke(
      @Mixin FleetCommand verb,
      @Parameters(paramLabel = "ID", description = "As 'join-token list' shows it.") String id) {
    return verb.done(MachinesApi.REVOKE_JOIN_TOKEN.at(id), "revoked join token " + id);
  }
}
