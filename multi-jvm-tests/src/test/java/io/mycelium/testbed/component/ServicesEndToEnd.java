package io.mycelium.testbed.component;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.testbed.EventLog;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetNode;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.LoggedEvent;
import io.mycelium.testbed.TaskOrder;
import io.mycelium.testbed.Tasks;
import io.mycelium.testbed.TestProcesses;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.WrittenComponent;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Components that need each other, from their publication to the change of a provider. */
@Tag("fleet")
final class ServicesEndToEnd {
  private static final String CONTRACT =
      """
      package acme;
      public interface Clock {
        record Told(String by, java.util.List<String> words) {}
        Told tell(String word);
      }
      """;
  private static final String PROVIDER =
      """
      package demo;
      import acme.Clock; import io.mycelium.api.*; import java.util.List;
      public final class Main implements Component {
        public void start(ComponentContext c) {
          String by = c.version() + " in " + ProcessHandle.current().pid();
          c.services().offer(Clock.class, word -> new Clock.Told(by, List.of(word)));
        }
        public byte[] run(TaskContext t) { return new byte[0]; }
        public void stop() {}
      }
      """;
  private static final String CONSUMER =
      """
      package demo;
      import acme.Clock; import io.mycelium.api.*; import java.time.Duration;
      public final class Main implements Component {
        private Clock clock;
        public void start(ComponentContext c) { clock = c.services().require(Clock.class); }
        public byte[] run(TaskContext t) throws Exception {
          if (t.operation().equals("once")) {
            return clock.tell("hello").toString().getBytes();
          }
          while (!t.awaitCancelled(Duration.ofMillis(100))) {
            t.progress(0.5, told());
          }
          return new byte[0];
        }
        private String told() {
          try {
            return "told by " + clock.tell("again").by();
          } catch (ServiceFailedException | NotAvailableException e) {
            return e.getMessage();
          }
        }
        public void stop() {}
      }
      """;

  private static final Pattern PROCESS = Pattern.compile(" in ([0-9]+)$");

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet().withNodes(1).withSetting("mycelium.instance.idle-grace", "5s"));

  private final Fleet fleet = FLEET.fleet();
  private final Tasks tasks = fleet.tasks();

  private void publishProvider(String version) {
    new WrittenComponent("clock", version, PROVIDER, CONTRACT, version, "").publish(fleet);
  }

  @Test
  void consumer_findsItsProvider_andLivesThroughItsReplacement() {
    new WrittenComponent("asker", "1.0.0", CONSUMER, CONTRACT, "", "^1.0.0").publish(fleet);
    FleetNode node = fleet.nodes().getFirst();
    TaskOrder once = TaskOrder.running("asker", "once");
    // Until the rules of a component are heard, a task waits for them.
    AtomicInteger alone = new AtomicInteger();
    Waiting.awaitTrue(
        "the refusal of a task that lacks a provider",
        Waiting.LIMIT,
        () -> {
          String refusal =
              tasks.offer(node, once.withId("alone-" + alone.incrementAndGet())).message();
          return refusal.contains("asker")
              && refusal.contains("acme.Clock")
              && refusal.contains("[1.0.0,2.0.0)");
        });

    publishProvider("1.0.0");
    Waiting.awaitTrue(
        "the release of the provider",
        Waiting.LIMIT,
        () -> tasks.offer(node, once.withId("first")).isDone());
    assertThat(told("first")).startsWith("Told[by=1.0.0 in ").endsWith(", words=[hello]]");

    String running = tasks.submit(TaskOrder.running("asker", "on").withId("running"));
    awaitDetail(running, "told by 1.0.0 in ");
    publishProvider("1.1.0");
    AtomicInteger asked = new AtomicInteger();
    Waiting.awaitTrue(
        "a task with the new provider",
        Waiting.LIMIT,
        () ->
            told(tasks.submit(once.withId("next-" + asked.incrementAndGet())))
                .contains("by=1.1.0"));
    awaitDetail(running, "told by 1.1.0 in ");
    try (EventLog log = fleet.openLog()) {
      LoggedEvent begun =
          log.awaitOfTask(
              running, "the run", Waiting.LIMIT, event -> event.type().equals("task.running"));
      long old = begun.fields().path("leases").path(1).path("generation").asLong();
      Waiting.awaitTrue(
          "the unload of the old provider",
          Waiting.LIMIT,
          () ->
              log.ofInstance(node, "clock").stream()
                  .anyMatch(
                      event ->
                          event.type().equals("component.slot-unloaded")
                              && event.number("generation") == old));
      assertStillInItsFirstAttempt(log, running);
    }
    awaitDetail(running, "told by 1.1.0 in ");
    tasks.cancel(running);
  }

  @Test
  void consumer_whoseProviderDies_goesOnWithItsNextProcess() {
    new WrittenComponent("pulse", "1.0.0", PROVIDER, CONTRACT, "9.0.0", "", true).publish(fleet);
    new WrittenComponent("nurse", "1.0.0", CONSUMER, CONTRACT, "", "^9.0.0").publish(fleet);
    TaskOrder order = TaskOrder.running("nurse", "on").withId("watch");
    Waiting.awaitTrue(
        "the release of both",
        Waiting.LIMIT,
        () -> tasks.offer(fleet.nodes().getFirst(), order).isDone());
    long process = processOf(awaitDetail(order.id(), "told by 1.0.0 in "));

    TestProcesses.kill(process, Waiting.LIMIT);

    tasks.await(
        order.id(),
        "told by another process",
        Waiting.LIMIT,
        now -> PROCESS.matcher(now.path("reason").asText()).find() && processOf(now) != process);
    try (EventLog log = fleet.openLog()) {
      assertStillInItsFirstAttempt(log, order.id());
    }
    tasks.cancel(order.id());
  }

  private static long processOf(JsonNode task) {
    Matcher found = PROCESS.matcher(task.path("reason").asText());
    assertThat(found.find()).as("a process in %s", task).isTrue();
    return Long.parseLong(found.group(1));
  }

  private static void assertStillInItsFirstAttempt(EventLog log, String task) {
    assertThat(log.ofTask(task))
        .extracting(LoggedEvent::type)
        .startsWith("task.submitted")
        .contains("task.rebound")
        .doesNotContain("task.attempt-lost", "task.cancel-requested", "task.failed");
  }

  private String told(String task) {
    return tasks.awaitSuccess(task).path("result").asText();
  }

  private JsonNode awaitDetail(String task, String wanted) {
    return tasks.await(
        task, wanted, Waiting.LIMIT, now -> now.path("reason").asText().contains(wanted));
  }
}
