package io.mycelium.cli.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.RoleClient;
import io.mycelium.cli.client.Roles;
import io.mycelium.cli.client.SecondsConverter;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.NodesApi.NodeRoleFacts;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code node} that concern the role of sclerotium. */
final class RoleCommands {
  private static final String NODE = "An id, or a name like node-2.";

  private RoleCommands() {}

  /** The common steps of a promotion and a demotion. */
  abstract static class Change extends FleetCommand {

    @Parameters(paramLabel = "NODE", description = NODE)
    private String node = "";

    @Option(
        names = "--timeout",
        paramLabel = "SECONDS",
        description = "How long to wait for the outcome (default: ${DEFAULT-VALUE}).",
        converter = SecondsConverter.class,
        defaultValue = "120")
    private Duration limit = Duration.ZERO;

    abstract JsonNode start(RoleClient roles, String id);

    abstract boolean isDone(Roles roles, String id);

    @Override
    public Integer call() throws InterruptedException {
      String id = fleet.nodeId(node);
      RoleClient client = new RoleClient(fleet.client());
      Roles before = client.roles();
      if (!Answers.facts(started(client, id), NodeRoleFacts.class).change().isEmpty()) {
        note("waiting for the new sclerotium to load the components of the role");
      }
      Roles after = client.awaitChange(id, limit);
      if (!isDone(after, id)) {
        String failure = after.of(id).lastFailure();
        throw new RefusedException(
            "the change was reverted%s; see 'mycelium audit why node %s'"
                .formatted(failure.isEmpty() ? "" : ": " + failure, node));
      }
      String changes = output.display().message(changes(before, after, id));
      done(after.item(id), changes);
      if (!after.witnessMajorityRuns()) {
        note(
            "most witnesses of the release log are not running, so they can't follow; start"
                + " them, or run 'mycelium keys appoint-witnesses'");
      }
      return ExitCodes.DONE;
    }

    private JsonNode started(RoleClient client, String id) {
      try {
        return start(client, id);
      } catch (UndecidedException e) {
        throw e;
      } catch (RefusedException e) {
        String named = output.display().message(String.valueOf(e.getMessage()));
        throw new RefusedException(named.replace("node node-", "node-"), e);
      }
    }

    private static String changes(Roles before, Roles after, String asked) {
      List<String> lines =
          after.nodes().stream()
              .filter(id -> !after.of(id).kind().equals(before.of(id).kind()))
              .map(
                  id ->
                      "%s is a %s under term %s"
                          .formatted(id, after.of(id).kind(), after.of(id).term()))
              .toList();
      return lines.isEmpty()
          ? "%s is a %s already; nothing changed".formatted(asked, after.of(asked).kind())
          : String.join("; ", lines);
    }
  }

  /** {@code node promote}. */
  @Command(
      name = "promote",
      description = "Makes a ready node a sclerotium, in place of another if the fleet has enough.")
  static final class Promote extends Change {
    @Option(
        names = "--replace",
        paramLabel = "NODE",
        description = "The sclerotium that gives up the role (default: the fleet chooses).")
    private String replace = "";

    @Option(names = "--dedicated", description = "The node takes the role back after each loss.")
    private boolean dedicated;

    @Override
    JsonNode start(RoleClient roles, String id) {
      return roles.promote(id, replace.isEmpty() ? "" : fleet.nodeId(replace), dedicated);
    }

    @Override
    boolean isDone(Roles roles, String id) {
      return roles.isSclerotium(id);
    }
  }

  /** {@code node demote}. */
  @Command(
      name = "demote",
      description = "Makes a sclerotium a rhizomorph; a ready node takes over, if there is one.")
  static final class Demote extends Change {
    @Override
    JsonNode start(RoleClient roles, String id) {
      return roles.demote(id);
    }

    @Override
    boolean isDone(Roles roles, String id) {
      return !roles.isSclerotium(id);
    }
  }

  /** {@code node readiness}. */
  @Command(
      name = "readiness",
      description = "Shows whether a node, or each node, is ready for promotion, or why not.")
  static final class ShowReadiness extends FleetCommand {
    private static final List<String> COLUMNS =
        List.of("node", "kind", "term", "witness", "ready", "change", "reason");

    @Parameters(paramLabel = "NODE", arity = "0..1", description = NODE)
    private @Nullable String node;

    @Override
    public Integer call() {
      return node == null
          ? report(ask(NodesApi.LIST_ROLES.at()), COLUMNS)
          : show(fleet.client().json(NodesApi.GET_PROMOTION_READINESS.at(fleet.nodeId(node))));
    }
  }
}
