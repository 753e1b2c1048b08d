package io.mycelium.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.bundle.ProgramFolder;
import io.mycelium.cli.client.Answers;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.routes.AuditApi.EventFacts.Sealed;
import io.mycelium.fleet.routes.TaskStatusFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The steps in which tasks make nodes fetch, share, load and unload the components. */
final class Using {
  private static final String SEARCH = "text-search";
  private static final Duration UNLOAD_LIMIT = Duration.ofSeconds(40);
  private static final Duration SETTINGS_LIMIT = Duration.ofSeconds(40);

  private final Shell shell;
  private final MainJob.Places places;

  Using(Shell shell, MainJob.Places places) {
    this.shell = shell;
    this.places = places;
  }

  /** The expected sources of a download. */
  enum Origin {
    /** The trusted source alone. */
    SOURCE,
    /** One peer alone. */
    ONE_PEER,
    /** Two peers, each a part. */
    TWO_PEERS
  }

  Map<String, Object> index(String node, Origin origin) {
    String input = "directory=" + places.home().resolve("docs");
    String before = MainJob.holdings(shell, node, node);
    JsonNode result = task(SEARCH, "index", node, input);
    MainJob.awaitGossip(shell, node, before);
    long files = result.path("files").asLong();
    StepFailedException.require(files > 0, "no file of the documentation was indexed: " + result);
    Payloads.Evidence evidence = evidence(shell.node(node).id());
    Map<String, Object> figures = new LinkedHashMap<>();
    int peers = 0;
    long fromSource = 0;
    long fromPeers = 0;
    for (Payloads.Share share : evidence.sources()) {
      figures.put(share.label(), share.transferredBytes());
      if (!share.isPeer()) {
        fromSource += share.transferredBytes();
      } else if (share.transferredBytes() > 0) {
        peers++;
        fromPeers += share.transferredBytes();
      }
    }
    figures.put("transfer-ms", evidence.durationMs());
    figures.put("files", files);
    shell.say(
        "%d bytes came from the source, and %d from %s"
            .formatted(fromSource, fromPeers, peers == 1 ? "1 peer" : peers + " peers"));
    boolean holds =
        switch (origin) {
          case SOURCE -> peers == 0 && fromSource > 0;
          case ONE_PEER -> peers == 1 && fromSource == 0;
          case TWO_PEERS -> peers == 2 && fromSource == 0;
        };
    StepFailedException.require(
        holds, "bytes should come from %s, but came from %s".formatted(origin, figures));
    return figures;
  }

  private Payloads.Evidence evidence(String node) {
    return Payloads.of(events(node, "component.bundle-cached").getLast(), Payloads.Cached.class)
        .evidence();
  }

  private List<Sealed> events(String node, String type) {
    List<Sealed> found =
        shell.events("Component|" + node + "/" + SEARCH).stream()
            .filter(event -> event.type().equals(type))
            .toList();
    StepFailedException.require(!found.isEmpty(), "no event " + type + " on " + node);
    return found;
  }

  /** Runs an operation on a node, and returns its result. */
  private JsonNode task(String component, String operation, String node, String... input) {
    List<String> command = new ArrayList<>(List.of("run", component, operation));
    command.addAll(List.of(input));
    command.addAll(List.of("--on", node));
    return Shell.parse(shell.run(command.toArray(String[]::new)));
  }

  /** Publishes the script that {@code init} writes, and runs it on a file: its own description. */
  Map<String, Object> script() {
    Path folder = places.work().resolve("hello");
    shell.run("init", folder.toString());
    shell.run("publish", folder.toString()).lines().forEach(shell::say);
    String file = folder.resolve(ProgramFolder.FILE).toString();
    String result = shell.run("run", "hello", "main", "name=fleet", "--file", file).strip();
    result.lines().forEach(shell::say);
    StepFailedException.require(
        result.matches("Hello, fleet!\\Rcomponent.yaml has [1-9]\\d* lines"),
        "the script said " + result);
    return Map.of("result", String.join(" ", result.lines().toList()));
  }

  Map<String, Object> searchTwice() {
    String node = shell.node("node-3").id();
    String[] input = {"query=warden", "limit:=3"};
    JsonNode first = task(SEARCH, "search", "node-3", input);
    int loadsBefore = events(node, "component.load-started").size();
    long begun = System.nanoTime();
    JsonNode second = task(SEARCH, "search", "node-3", input);
    long millis = Duration.ofNanos(System.nanoTime() - begun).toMillis();
    int loads = events(node, "component.load-started").size();
    StepFailedException.require(loads == loadsBefore, "the second use loaded the component again");
    StepFailedException.require(
        first.path("total").asLong() > 0 && first.equals(second),
        "the search found %s, then %s".formatted(first, second));
    second.path("hits").forEach(hit -> shell.say(hit.path("path").asText()));
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("hits", second.path("total").asLong());
    figures.put("second-use-ms", millis);
    figures.put("loads", loads);
    return figures;
  }

  Map<String, Object> unloads() {
    String node = shell.node("node-3").id();
    Sealed event =
        shell.await(
            "the unload of text-search on node-3",
            UNLOAD_LIMIT,
            () -> {
              List<Sealed> all = shell.events("Component|" + node + "/" + SEARCH);
              return all.stream()
                  .filter(each -> each.type().equals("component.slot-leaked"))
                  .findFirst()
                  .or(() -> unloadedAfterLastLoad(all));
            });
    StepFailedException.require(
        event.type().equals("component.slot-unloaded"), "the slot leaked: " + Json.write(event));
    Map<String, Object> figures = new LinkedHashMap<>();
    Payloads.Freed freed = Payloads.of(event, Payloads.Freed.class);
    figures.put("unload-ms", freed.durationMs());
    figures.put("freed-bytes", freed.freedBytes());
    figures.put("collections", freed.collections());
    return figures;
  }

  private static Optional<Sealed> unloadedAfterLastLoad(List<Sealed> events) {
    Optional<Sealed> last = Optional.empty();
    for (Sealed event : events) {
      String type = event.type();
      if (type.equals("component.load-started")) {
        last = Optional.empty();
      } else if (type.equals("component.slot-unloaded")) {
        last = Optional.of(event);
      }
    }
    return last;
  }

  Map<String, Object> configures(String absent) throws IOException {
    String services = "network-services";
    Path settings = places.work().resolve("settings.json");
    Files.writeString(settings, Json.write(Map.of("settings", Map.of("retention.days", 30))));
    String task =
        shell.run(
            "task",
            "submit",
            "--kind",
            "network-coordination",
            "--operation",
            "config.set",
            "--input",
            "@" + settings,
            "--on",
            "node-1",
            "--wait",
            "-o",
            "json");
    JsonNode written =
        Shell.parse(Answers.facts(Shell.parse(task), TaskStatusFacts.Result.class).result());
    long revision = written.path("revision").asLong();
    for (String node : MainJob.NODES.stream().skip(1).filter(is -> !is.equals(absent)).toList()) {
      // The store may have moved with the promotion, and a node finds it again within seconds.
      var _ =
          shell.await(
              "revision %d on %s".formatted(revision, node),
              SETTINGS_LIMIT,
              () ->
                  Optional.of(
                          Shell.parse(
                              shell.output("run", services, "config.effective", "--on", node)))
                      .filter(now -> now.path("revision").asLong() == revision));
      JsonNode effective = task(services, "config.effective", node);
      StepFailedException.require(
          effective.path("revision").asLong() == revision
              && effective.path("settings").path("retention.days").asInt() == 30,
          "%s has %s in force".formatted(node, effective));
    }
    JsonNode sample = task(services, "monitor.sample", "node-1");
    return Map.of("revision", revision, "figures-sampled", sample.path("figures").size());
  }
}
