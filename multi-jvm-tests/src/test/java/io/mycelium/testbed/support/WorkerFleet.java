package io.mycelium.testbed.support;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.History;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.NodeApi;
import io.mycelium.testbed.Publisher;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Tasks;
import io.mycelium.testbed.TestJson;
import io.mycelium.testbed.TestProcesses;
import io.mycelium.testbed.TestPrograms;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.Wardens;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A founder with the embedded journal on a loopback address of its own, and its workers. */
public final class WorkerFleet implements AutoCloseable {
  private final Path work = Internals.newFolder("workers-");
  private final String address =
      "127.47.%d.%d"
          .formatted(new SecureRandom().nextInt(1, 255), new SecureRandom().nextInt(1, 255));
  private final Verbs verbs = verbsIn("founder");
  private final Tasks tasks = Internals.newTasks(this::api);

  /** The directory of one worker. */
  public record Worker(String name, String id, Path directory, Verbs verbs) {
    public long pid() {
      return Wardens.firstNode(directory).pid();
    }

    boolean isReady() {
      return Wardens.firstNode(directory).isReady();
    }

    public String log() {
      try {
        return Files.readString(directory.resolve("nodes").resolve(name).resolve("node.log"));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    public TaskOrder runs(TaskOrder task) {
      return task.withOption("node", id);
    }
  }

  public WorkerFleet() {
    Internals.writeSettings(FleetPlan.aFleet(), directory());
  }

  public Path work() {
    return work;
  }

  public Path directory() {
    return work.resolve("founder");
  }

  /** The founder's advertised address. */
  public String address() {
    return address;
  }

  public Verbs verbs() {
    return verbs;
  }

  public Verbs verbsIn(String directory) {
    return Internals.newVerbs(Internals.home(), work, work.resolve(directory));
  }

  public Tasks tasks() {
    return tasks;
  }

  public NodeApi api() {
    try {
      String token =
          TestJson.parse(Files.readString(directory().resolve("client.json")))
              .path("token")
              .asText();
      return Internals.newNodeApi(
          URI.create("http://127.0.0.1:" + Wardens.firstNode(directory()).httpPort()), token);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Joins a worker in the directory of this name, and waits until the founder knows its name. */
  public Worker join(String directory, String... tokenOptions) {
    String token =
        verbs
            .done(
                Stream.concat(
                        Stream.of("join-token", "create", "--worker"), Stream.of(tokenOptions))
                    .toArray(String[]::new))
            .lines()
            .filter(line -> line.matches("\\S+"))
            .findFirst()
            .orElseThrow();
    TestPrograms.done(
        Internals.builder(
            verbsIn(directory),
            Map.of("MYCELIUM_JOIN_TOKEN", token),
            "join",
            address,
            "--worker",
            "--detach"));
    return worker(directory);
  }

  public Worker worker(String directory) {
    Wardens.Node entry = Wardens.firstNode(work.resolve(directory));
    Worker worker =
        new Worker(entry.name(), entry.id(), work.resolve(directory), verbsIn(directory));
    await(worker, "up", 1);
    return worker;
  }

  /** Waits until the fleet shows a worker in this state, and this incarnation or a later one. */
  public void await(Worker worker, String state, long incarnation) {
    Waiting.awaitTrue(
        "%s to be %s".formatted(worker.name(), state),
        Waiting.LIMIT,
        () -> {
          JsonNode node = facts(worker);
          return node.path("state").asText().equals(state)
              && node.path("incarnation").asLong() >= incarnation
              && node.path("name").asText().equals(worker.name());
        });
  }

  public JsonNode facts(Worker worker) {
    return api().get("/v1/nodes/" + worker.id()).body().path("facts");
  }

  /** Signs and publishes a prepared Java component. */
  public void publish(String component, Path prepared) {
    Publisher publisher = Internals.newPublisher(verbs, Internals.home(), work);
    Path bundle = publisher.sign(prepared, "1h", component + ".bundle");
    verbs.done("release", "delegate", component, work.resolve("publisher.pub").toString());
    publisher.release(bundle);
  }

  /** The broken hash chains and the violations of {@link History}. */
  public List<String> violations() {
    try (EventLog log = Internals.openLog(directory().resolve("journal/journal.connection"))) {
      return Stream.concat(log.brokenChains().stream(), History.violations(log.events("")).stream())
          .toList();
    }
  }

  /** Kills all processes; the files stay. */
  @Override
  public void close() {
    Waiting.awaitTrue(
        "the end of all processes",
        Waiting.LIMIT,
        () -> {
          List<ProcessHandle> left = TestProcesses.of(work);
          left.forEach(process -> process.descendants().forEach(ProcessHandle::destroyForcibly));
          left.forEach(ProcessHandle::destroyForcibly);
          return left.isEmpty();
        });
  }
}
