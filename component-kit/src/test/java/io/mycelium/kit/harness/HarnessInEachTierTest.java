package io.mycelium.kit.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mycelium.api.Members.Kind;
import io.mycelium.api.Members.Member;
import io.mycelium.api.NodeId;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.kit.harness.sample.Sample;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.TaskOutcome;
import io.mycelium.runtime.UnloadOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** What a test sees of a component in Java is the same wherever the component runs. */
@ParameterizedClass
@EnumSource(
    value = Isolation.class,
    names = {"LAYER", "PROCESS"})
@Tag("slow")
class HarnessInEachTierTest {
  private final Isolation isolation;

  @RegisterExtension final ComponentHarness node;

  HarnessInEachTierTest(Isolation isolation) {
    this.isolation = isolation;
    node = sample().withSetting("greeting", "Hi").withDataQuota(10_000);
  }

  private ComponentHarness sample() {
    return ComponentHarness.of(Sample.class.getName()).withIsolation(isolation);
  }

  @Test
  void run_ofAnOperation_happensInALoaderOfItsOwn() {
    assertThat(node.run("where", "")).isEqualTo("component-under-test@1.0.0#1 1.0.0");
    assertThat(node.run("echo", "{}")).isEqualTo("{}");
    assertThat(node.log()).contains("INFO ready");
  }

  @Test
  void task_readsItsInputFiles_andLeavesOutputFiles() {
    Map<String, Path> outputs =
        node.submit("copy", "", Map.of("my/book", new byte[] {7})).outputs();

    assertThat(outputs).containsOnlyKeys("copy");
    assertThat(outputs.get("copy")).hasBinaryContent(new byte[] {7});
    assertThat(node.submit("link", "").failureCode()).isEqualTo("invalid-result");
  }

  @Test
  void run_thatFails_failsTheTestWithItsText() {
    assertThatThrownBy(() -> node.run("dance", ""))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("'dance' of component-under-test@1.0.0#1 failed")
        .hasMessageContaining("unknown: dance");
    assertThat(node.submit("dance", "").failure()).contains("unknown: dance");
    assertThatThrownBy(() -> node.submit("echo", "x").failure())
        .hasMessageContaining("did not fail: succeeded: x");
  }

  @Test
  void status_ofARunningTask_isTheLastThatItPublished() {
    HarnessTask task = node.submit("wait", "");
    task.awaitStatus("steps", 2);
    assertThat(task.status())
        .isEqualTo(Map.of("state", "waiting", "steps", 2L, "peers", List.of("a")));
    task.cancel();
  }

  @Test
  void failure_withACodeOfTheComponent_startsWithIt() {
    HarnessTask task = node.submit("refuse", "");
    assertThat(task.failureCode()).isEqualTo("no-luck");
    assertThat(task.failure()).startsWith("[no-luck] not today\n  at ");
    assertThatThrownBy(() -> node.submit("dance", "").failureCode())
        .hasMessageContaining("without a code of its own");
  }

  @Test
  void task_thatIsCancelled_endsSo() {
    HarnessTask task = node.submit("wait", "");
    task.awaitLog("waits");
    task.awaitProgress(0.5);
    task.cancel();
    assertThat(task.outcome()).isEqualTo(new TaskOutcome.Cancelled());
    assertThat(task.progress()).contains(new HarnessTask.Report(0.5, "half"));
    assertThatThrownBy(() -> task.awaitLog("dances"))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("never reported a line with 'dances'; it ended as cancelled");
  }

  @Test
  void store_whoseAnswerIsLost_isReadBeforeItIsWrittenAgain() {
    assertThat(node.run("add", "")).isEqualTo("1");
    node.store().loseAnswers(1);
    assertThat(node.run("add", "")).isEqualTo("2");
    assertThat(node.store().text("sum")).contains("2");
    assertThat(node.log()).contains("WARN asks again");
    assertThat(node.metrics().value("additions_total")).isEqualTo(2);
  }

  @Test
  void store_thatIsSilentOrHangs_isAFaultOfTheTask() {
    node.store().fallSilent();
    assertThat(node.submit("add", "").failure()).contains("was not answered");
    node.store().hang();
    HarnessTask task = node.submit("add", "");
    task.cancel();
    assertThat(task.outcome()).isEqualTo(new TaskOutcome.Cancelled());
    HarnessTask later = node.submit("add", "");
    node.store().answer();
    assertThat(later.result()).isEqualTo("1");
  }

  @Test
  void watch_ofTheStore_hearsOthersAndEndsWithTheSlot() {
    node.store().set("other", new byte[] {1});
    await().untilAsserted(() -> assertThat(node.log()).contains("INFO changed other"));
    assertThat(node.store().watches()).isEqualTo(1);
    assertThat(node.unload(node.slot())).isInstanceOf(UnloadOutcome.Unloaded.class);
    assertThat(node.store().watches()).isZero();
  }

  @Test
  void settingsAndMembers_thatChange_areToldToTheComponent() {
    node.settings().set("greeting", "Ahoy");
    node.members().set(new Member(new NodeId("b2".repeat(32)), Kind.HYPHA, "", true, 0.5));
    await()
        .untilAsserted(
            () -> assertThat(node.log()).contains("INFO greeting is Ahoy", "INFO members 2"));
  }

  @Test
  void data_aboveItsQuota_failsTasks() {
    node.fillData();
    assertThat(node.submit("echo", "").failure()).contains("10001 bytes, quota 10000");
    node.freeData();
    assertThat(node.run("echo", "x")).isEqualTo("x");
  }

  @Test
  void node_thatStops_cancelsTasksAndKeepsDataAndStore() {
    assertThat(node.run("keep", "")).isEqualTo("kept");
    assertThat(node.run("add", "")).isEqualTo("1");
    HarnessTask running = node.submit("wait", "");
    running.awaitLog("waits");

    HarnessSlot next = node.restart();

    assertThat(running.outcome()).isEqualTo(new TaskOutcome.Cancelled());
    assertThat(next.name()).isEqualTo("component-under-test@1.0.0#2");
    assertThat(node.run("kept", "")).isEqualTo("true");
    assertThat(node.run("add", "")).isEqualTo("2");
  }

  @Test
  void secondVersion_besideTheFirst_sharesTheStoreAndNoClass() {
    HarnessSlot second = node.loadBeside("2.0.0");
    assertThat(second.run("where", "")).isEqualTo("component-under-test@2.0.0#2 2.0.0");
    assertThat(node.run("where", "")).endsWith("#1 1.0.0");
    assertThat(node.run("add", "")).isEqualTo("1");
    assertThat(second.run("add", "")).isEqualTo("2");
    assertThat(second.metrics().count("additions_total")).isEqualTo(1);
  }

  @Test
  void start_thatIsRefusedAFacilityOrFails_isSeenByTheTest() {
    assertStartFails(sample().lacking(Facility.MEMBERS), "MEMBERS");
    assertStartFails(sample().lacking(Facility.CONFIGURATION), "CONFIGURATION");
    assertStartFails(sample().withSetting("fault", "throw"), "no luck today");
    assertStartFails(
        sample().withSetting("fault", "hang").withStartLimit(Duration.ofMillis(100)),
        "longer than its limit PT0.1S");
    assertThatThrownBy(() -> sample().lacking(Facility.SERVICES))
        .hasMessageContaining("SERVICES can't be withheld");
  }

  private static void assertStartFails(ComponentHarness other, String text) {
    other.loadedByTheTest();
    other.open();
    try {
      assertThatThrownBy(other::slot).hasMessageContaining("not loaded");
      assertThatThrownBy(other::load).isInstanceOf(LoadException.class).hasMessageContaining(text);
    } finally {
      other.close();
    }
  }
}
