package io.mycelium.cli.keys;

import io.mycelium.cli.base.FleetCommand;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.DirectoryAccess;
import io.mycelium.cli.client.ListedNode;
import io.mycelium.cli.client.LocalNodes;
import io.mycelium.cli.task.DrainFollower;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.DrainWork;
import io.mycelium.fleet.routes.NodeFacts;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.fleet.routes.ResidentStatusFacts;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.machine.identity.NodeRenewal;
import io.mycelium.machine.settings.NodeFolders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The data and work that a node's new key leaves behind.
 *
 * @param old the node's id before the renewal
 */
record RenewedNode(FleetCommand verb, String name, String old) {
  /** Refuses a running node with the last copy of such data. A stopped one can't move its data. */
  void requireNoLastCopy() {
    Path root = verb.fleet.data();
    if (LocalNodes.ready(root).stream().noneMatch(node -> node.name().equals(name))) {
      return;
    }
    ApiClient client = DirectoryAccess.asMachine(root);
    String forced = "renews the key, and moves that data to " + NodeRenewal.retired(root, name);
    if (hasFiles("storage-management")) {
      checkVolumes(new DrainFollower(client, verb), forced);
    }
    if (hasFiles("advanced-consensus")
        && ListedNode.all(client).stream().noneMatch(this::isOtherMember)) {
      throw new RefusedException(
          "%s is the only running member, so it has the last copy of the data of advanced-consensus; start or add other members first. Nothing was changed; --force %s"
              .formatted(name, forced));
    }
  }

  private void checkVolumes(DrainFollower follower, String forced) {
    follower.requireParameter("check");
    DrainWork work = follower.follow(NodesApi.DRAIN_NODE.at(old).query("check", true), _ -> false);
    if (!work.state().equals("done")) {
      throw new RefusedException(
          "%s. Nothing was changed; --force %s"
              .formatted(follower.notes(work).orElse(work.reason()), forced));
    }
  }

  private boolean isOtherMember(ListedNode node) {
    return !node.id().equals(old) && !node.isLost() && !node.facts(NodeFacts.Worker.class).worker();
  }

  /** The note on the data that the new node will lack. Call it before the renewal. */
  Optional<String> retiredData() {
    List<String> owners =
        new ArrayList<>(NodeRenewal.BOUND_TO_NODE.stream().filter(this::hasFiles).toList());
    if (Files.exists(folders().root().resolve("k3s"))) {
      owners.add("k3s");
    }
    if (owners.isEmpty()) {
      return Optional.empty();
    }
    String note =
        "the new node starts without the data of %s, which is in the numbered folders of %s, the latest last"
            .formatted(String.join(", ", owners), NodeRenewal.retired(verb.fleet.data(), name));
    return Optional.of(
        owners.contains("storage-management")
            ? "%s; 'mycelium volume recover --from-file' takes a volume from there, and 'mycelium node remove %s --force' gives up the old node's copies"
                .formatted(note, old)
            : note);
  }

  /** The notes on the residents whose rules name the old node. */
  List<String> boundResidents() {
    try {
      ApiClient client = DirectoryAccess.asMachine(verb.fleet.data());
      return Answers.each(
              Answers.items(client.json(ResourcesApi.all(ResourceKind.RESIDENTS))),
              ResidentStatusFacts.Summary.class)
          .filter(resident -> resident.on().contains(old))
          .map(
              resident ->
                  "the resident %s is bound to the old key; to run it on the new %s, repeat its 'mycelium resident add' with --replace, or apply your fleet file"
                      .formatted(resident.resident(), name))
          .toList();
    } catch (RefusedException e) {
      return List.of(
          "residents may be bound to the old key; see 'mycelium get residents' (%s)"
              .formatted(e.getMessage()));
    }
  }

  private NodeFolders folders() {
    return new NodeFolders(DirectoryAccess.open(verb.fleet.data()).node(name));
  }

  private boolean hasFiles(String component) {
    Path folder = folders().data().resolve(component);
    try (Stream<Path> files = Files.walk(folder.toRealPath())) {
      return files.anyMatch(Files::isRegularFile);
    } catch (IOException | UncheckedIOException _) {
      // The folder is missing, or its component is changing it.
      return Files.exists(folder);
    }
  }
}
