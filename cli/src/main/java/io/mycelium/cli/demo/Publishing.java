package io.mycelium.cli.demo;

import io.mycelium.cli.client.ListedNode;
import io.mycelium.fleet.routes.NodeFacts;
import io.mycelium.machine.journal.JournalSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The steps that found a fleet, and sign and publish two components. */
final class Publishing {
  /** The least size of the larger component, so that its transfers are measurable. */
  private static final long MIN_LARGE_BYTES = 32L << 20;

  /**
   * Short times, so that the demo sees an unload, its verification and a promotion. The role then
   * stays where it is. The demo runs only its own programs, so it also works without the sandbox.
   */
  private static final String OPERATOR_FILE =
      """
      mycelium.instance.idle-grace = 5s
      mycelium.unload.collection-interval = 1s
      mycelium.promotion.replace-after = 2s
      mycelium.promotion.settle = 1h
      mycelium.cache.retain.min-copies = 0
      mycelium.programs.sandbox = auto
      mycelium.programs.sandbox = ${?MYCELIUM_PROGRAMS_SANDBOX}
      """;

  private final Shell shell;
  private final MainJob.Places places;

  Publishing(Shell shell, MainJob.Places places) {
    this.shell = shell;
    this.places = places;
  }

  Map<String, Object> found() throws IOException {
    Files.createDirectories(places.fleet());
    Files.writeString(places.fleet().resolve("mycelium.conf"), OPERATOR_FILE);
    List<String> start = new ArrayList<>(List.of("up", "--nodes", "4", "--detach"));
    if (!places.journal().isEmpty()) {
      // The demo prints its commands, and must leave a password out.
      String address = JournalSetup.settings(places.fleet(), places.journal()).toString();
      shell.substitute(address, places.journal());
      shell.run("journal", "init", address).lines().forEach(shell::say);
      start.addAll(List.of("--journal", address));
    }
    shell.run(start.toArray(String[]::new)).lines().forEach(shell::say);
    List<ListedNode> nodes = shell.nodes();
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("nodes", nodes.size());
    long up = nodes.stream().filter(node -> node.summary().state().equals("up")).count();
    StepFailedException.require(up == 4, "4 nodes should be up, %d are".formatted(up));
    shell.run("get", "nodes").lines().forEach(shell::say);
    if (nodes.stream().anyMatch(node -> node.facts(NodeFacts.Unconfined.class).unconfined())) {
      shell.say("This machine has no sandbox, so the demo's own programs run unconfined.");
    }
    return figures;
  }

  Map<String, Object> sign() {
    shell.run("keys", "generate", file("publisher").toString());
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("network-services", bundle("network-services", "10s"));
    long large = bundle("text-search", "10m");
    figures.put("text-search", large);
    StepFailedException.require(
        large >= MIN_LARGE_BYTES,
        "text-search has %d bytes, %d are needed".formatted(large, MIN_LARGE_BYTES));
    return figures;
  }

  private long bundle(String component, String retention) {
    Path prepared = PreparedComponents.folder(places.home(), component);
    Path bundle = file(component + ".bundle");
    shell.run(
        "bundle",
        "create",
        prepared.toString(),
        "--key",
        file("publisher.key").toString(),
        "--retention",
        retention,
        "-o",
        bundle.toString());
    return bundle.toFile().length();
  }

  Map<String, Object> publish() {
    String key = file("publisher.pub").toString();
    shell.run("release", "delegate", "network-services", key);
    shell.run("release", "delegate", "text-search", key);
    release("network-services.bundle");
    release("text-search.bundle");
    shell.run("get", "releases").lines().forEach(shell::say);
    return Map.of("releases", shell.json("get", "releases").size());
  }

  private void release(String bundle) {
    shell.run(
        "release", "publish", file(bundle).toString(), "--key", file("publisher.key").toString());
  }

  private Path file(String name) {
    return places.work().resolve(name);
  }
}
