package io.mycelium.testbed.consensus;

import static io.mycelium.testbed.consensus.Linearizability.ABSENT;
import static io.mycelium.testbed.consensus.Linearizability.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.api.Component;
import io.mycelium.testbed.HostFleet;
import io.mycelium.testbed.HostNode;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.consensus.Linearizability.Call;
import io.mycelium.testbed.consensus.Linearizability.Effect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;

/**
 * One client for each node, which reads and writes one key and records the history. It calls the
 * service through a component's HTTP route, which also answers on the small side of a partition.
 */
final class RaftClients implements AutoCloseable {
  static final String NAME = "relay";
  private static final String CONTRACT = "io.mycelium.consensus.api.Coordination";
  private static final String SOURCE =
      """
      package demo;

      import io.mycelium.api.*;
      import io.mycelium.api.json.Json;
      import io.mycelium.consensus.api.Coordination;
      import java.util.*;

      public final class Main implements Component {
        public void start(ComponentContext context) {
          Coordination store = context.services().require(Coordination.class);
          context.http().route("POST", "/call", request -> {
            Map<String, Object> in = Json.object(request.body().readAllBytes());
            String value = (String) in.get("value");
            String key = (String) in.getOrDefault("key", "register");
            Object result;
            if (value == null) {
              result = store.get(key).orElse("");
            } else if (in.get("expected") instanceof String expected) {
              result = store.compareAndSet(
                  key, Optional.of(expected).filter(it -> !it.isEmpty()), value);
            } else {
              store.put(key, value);
              result = true;
            }
            return new HttpRoutes.Response(
                200, "application/json", Json.bytes(Map.of("result", result)));
          });
        }

        public byte[] run(TaskContext task) throws InterruptedException {
          while (!task.awaitCancelled(java.time.Duration.ofHours(1))) {}
          return new byte[0];
        }
      }
      """;

  private final Queue<Call> history = new ConcurrentLinkedQueue<>();
  private final Map<HostNode, Integer> writes = new ConcurrentHashMap<>();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<Void>> clients = new ArrayList<>();

  /** Publishes the relay, and makes it a resident of these nodes. */
  static void addRelay(HostFleet fleet, String on) throws IOException {
    Path bundle = fleet.publisher().sign(prepare(fleet), "10m", NAME + ".bundle");
    String publisher = fleet.work().resolve("publisher.pub").toString();
    fleet.verbs().done("release", "delegate", NAME, publisher, "--key", fleet.rootKey().toString());
    fleet.publisher().release(bundle);
    fleet
        .verbs()
        .done("resident", "add", NAME, "--component", NAME, "--operation", "hold", "--on", on);
  }

  RaftClients(HostFleet fleet, long seed) throws IOException {
    addRelay(fleet, "all");
    SplittableRandom seeds = new SplittableRandom(seed);
    for (HostNode node : fleet.nodes()) {
      SplittableRandom random = seeds.split();
      clients.add(
          threads.submit(
              () -> {
                run(node, random);
                return null;
              }));
    }
  }

  private static Path prepare(HostFleet fleet) throws IOException {
    Path folder = fleet.work().resolve(NAME);
    Path lib = Files.createDirectories(folder.resolve("prepared/content/lib"));
    Path contract =
        Files.copy(
            fleet
                .publisher()
                .prepared("advanced-consensus")
                .resolve("content/lib/consensus-api-0.1.0.jar"),
            lib.resolve("contract.jar"));
    Path api =
        Internals.home()
            .resolve("component-api/target/component-api-" + Component.API_VERSION + ".jar");
    String classes = folder.resolve("classes").toString();
    Path source = Files.writeString(folder.resolve("Main.java"), SOURCE);
    tool("javac", "-cp", api + ":" + contract, "-d", classes, source.toString());
    tool("jar", "-cf", lib.resolve("demo.jar").toString(), "-C", classes, ".");
    Path model = fleet.publisher().prepared("empty").resolve("declaration.json");
    ObjectNode declared = (ObjectNode) TestJson.parse(Files.readString(model));
    declared.put("component", NAME).put("mainClass", "demo.Main").put("moduleName", "demo");
    declared.putObject("operations");
    declared.putArray("requires").addObject().put("contract", CONTRACT).put("range", "^1.0.0");
    Files.writeString(folder.resolve("prepared/declaration.json"), TestJson.write(declared));
    return folder.resolve("prepared");
  }

  private static void tool(String name, String... arguments) {
    assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
        .isZero();
  }

  /** After a failure it only reads until it gets an answer, which keeps unknown writes few. */
  private void run(HostNode node, SplittableRandom random) throws InterruptedException {
    String seen = ABSENT;
    boolean answered = false;
    for (int i = 0; !closed.await(answered ? 30 : 300, TimeUnit.MILLISECONDS); i++) {
      String value = node.name() + "/" + i;
      int choice = answered ? random.nextInt(4) : 0;
      Map<String, String> request =
          switch (choice) {
            case 2 -> Map.of("value", value);
            case 3 -> Map.of("value", value, "expected", seen);
            default -> Map.of();
          };
      long start = System.nanoTime();
      NodeApi.Reply reply = node.api().post("/components/%s/call".formatted(NAME), request);
      answered = reply.isDone();
      long end = answered ? System.nanoTime() : NEVER;
      if (!request.isEmpty()) {
        Effect effect = choice == 2 ? new Effect.Wrote(value) : new Effect.Swapped(seen, value);
        boolean refused = answered && !reply.body().path("result").asBoolean();
        history.add(new Call(refused ? new Effect.NotSwapped(seen) : effect, start, end));
        writes.merge(node, answered ? 1 : 0, Integer::sum);
      } else if (answered) {
        seen = reply.body().path("result").asText();
        history.add(new Call(new Effect.Read(seen), start, end));
      }
    }
  }

  /** Waits until each of these nodes has answered ten more writes. */
  void awaitWrites(List<HostNode> nodes) {
    Map<HostNode, Integer> before = Map.copyOf(writes);
    for (HostNode node : nodes) {
      Waiting.awaitTrue(
          "writes through " + node,
          Waiting.LIMIT,
          () -> writes.getOrDefault(node, 0) >= before.getOrDefault(node, 0) + 10);
    }
  }

  /** Stops the clients, and returns what they have recorded. */
  List<Call> finish() {
    close();
    assertThat(clients).allMatch(client -> client.state() == Future.State.SUCCESS);
    return List.copyOf(history);
  }

  @Override
  public void close() {
    closed.countDown();
    threads.close();
  }
}
