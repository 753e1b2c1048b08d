package io.mycelium.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.NodeId;
import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.ProgressLines;
import io.mycelium.cli.output.Refusals;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.cli.task.Unfinished;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.DrainWork;
import io.mycelium.fleet.routes.ReleasesApi.AppendedStatementFacts;
import io.mycelium.fleet.routes.RemovalApi;
import io.mycelium.fleet.routes.RemovalApi.RemovalFacts;
import io.mycelium.fleet.routes.RemovalApi.RemovalOrder;
import io.mycelium.fleet.routes.ResourcesApi;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes a node from the fleet: a worker on an admin's order, others by a root statement. */
@Command(
    name = "remove",
    description =
        "Takes a node out of the fleet for good; its tasks start again elsewhere. An admin's token removes a worker; any other node, and a worker with --key or --draft, is revoked by the fleet's root.")
public final class NodeRemoveCommand extends FleetCommand {

  private final PrivateKeys keys;
  private List<String> notes = List.of();

  @Mixin private final SigningOptions by = new SigningOptions();

  @Parameters(paramLabel = "NODE", description = "An id, or a name like node-2.")
  private String node = "";

  @Option(
      names = "--reason",
      description = "For the release log, if the root signs (default: ${DEFAULT-VALUE}).")
  private String reason = "removed by an operator";

  @Option(
      names = "--force",
      description =
          "Removes the node even if it has the last copy of some data, a bundle, a task's file or log, or the authority's key, or if that is not known.")
  private boolean force;

  /** The command with this source of passphrases. */
  public NodeRemoveCommand(PrivateKeys keys) {
    this.keys = keys;
  }

  @Override
  public Integer call() {
    NodeId id = new NodeId(fleet.nodeId(node));
    String why = "";
    try {
      if (!by.isGiven()) {
        JsonNode answer = follow(fleet.client(), id, new RemovalOrder(force, false, ""));
        done(
            answer,
            "the worker %s is removed; its key is refused, and its name is free".formatted(node));
        return printNotes();
      }
      if (by.isDraft()) {
        var _ = follow(fleet.client(), id, new RemovalOrder(force, true, ""));
      }
    } catch (RefusedException e) {
      if (by.isGiven() || !ApiError.FORBIDDEN.caused(e)) {
        throw e;
      }
      why = String.valueOf(e.getMessage());
    }
    if (!by.isGiven() && fleet.rootKeyHere().isEmpty()) {
      throw new RefusedException(
          "%s. Name the root's key with --key, or write a draft with --draft FILE and run 'mycelium keys sign' where the key is"
              .formatted(output.display().named(why)));
    }
    revoke(id, signed -> withStatement(id, signed));
    return printNotes();
  }

  private void revoke(NodeId id, Function<SignedStatement, JsonNode> send) {
    SigningOptions.Route route = new SigningOptions.Route(keys, send);
    print(
        Refusals.ofIllegal(
            () ->
                by.tell(
                    this,
                    new ReleaseStatement.RevokeNode(id, reason),
                    route,
                    fleet.rootKeyFile())));
  }

  /** Returns the release log's answer. */
  private JsonNode withStatement(NodeId id, SignedStatement signed) {
    var order = new RemovalOrder(force, false, Base64.getEncoder().encodeToString(signed.cose()));
    JsonNode answer;
    try {
      answer = follow(fleet.client(), id, order);
    } catch (RefusedException e) {
      if (!ApiError.CONFLICT.caused(e)) {
        throw e;
      }
      // The node that was asked is the one to remove.
      answer = follow(fleet.nodes().withId(survivor(id)), id, order);
    }
    JsonNode appended = answer.at("/facts/statement");
    return Json.MAPPER
        .createObjectNode()
        .put("name", Long.toString(Records.read(appended, AppendedStatementFacts.class).index()))
        .set("facts", appended);
  }

  /** The id of a member that stays; one that is reachable, if there is one. */
  private String survivor(NodeId removed) {
    return RemovalApi.survivors(
            fleet.client().send(ResourcesApi.all(ResourceKind.NODES)).items(), removed)
        .findFirst()
        .orElseThrow(() -> new RefusedException(RemovalApi.onlyMember(removed)));
  }

  /** Shows the fleet's work until it ends, and returns the last answer. */
  private JsonNode follow(ApiClient client, NodeId id, RemovalOrder order) {
    String what = order.dryRun() ? "check" : "removal";
    Unfinished unfinished =
        Unfinished.of(
            "The %s of %s goes on if the fleet has accepted it".formatted(what, node),
            "To return to it, repeat the command.");
    return unfinished.onExit(err(), () -> poll(client, id, order));
  }

  private JsonNode poll(ApiClient client, NodeId id, RemovalOrder order) {
    ProgressLines progress = new ProgressLines(err(), "");
    while (true) {
      JsonNode answer = client.json(RemovalApi.REMOVE_NODE.at(id.value()).body(order));
      RemovalFacts facts = Answers.facts(answer, RemovalFacts.class);
      DrainWork work = facts.work();
      if (work.state().equals("done")) {
        notes = work.notes();
        return answer;
      }
      if (!work.isRunning()) {
        String removed = facts.removed() ? node + " is removed, but: " : "";
        throw new RefusedException(removed + output.display().named(work.reason()));
      }
      if (!work.lines().isEmpty()) {
        progress.accept(TerminalText.line(output.display().named(work.lines().getLast().text())));
      }
    }
  }

  private int printNotes() {
    notes.forEach(note -> note("note: " + TerminalText.line(output.display().named(note))));
    return ExitCodes.DONE;
  }
}
