package io.mycelium.testbed.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mycelium.distribution.FileTree;
import io.mycelium.machine.warden.FleetProcesses;
import io.mycelium.persistence.cassandra.CassandraServer;
import io.mycelium.persistence.cassandra.Cql;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.Tutorial;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Causes each loss of {@code docs/operating/recovery.md}, and runs the page's commands for it. */
@Tag("recovery")
final class RecoveryEndToEnd {
  private static final Path PAGE = Internals.home().resolve("docs/operating/recovery.md");
  private static final String SAMPLE =
      "mycelium task submit --component network-services --operation monitor.sample --wait --timeout 120";
  private static final List<Integer> ALL = List.of(1, 2, 3);

  private final Path temp;
  private final String journal = CassandraServer.shared().newJournal();

  RecoveryEndToEnd(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path temp) {
    this.temp = temp;
  }

  @AfterEach
  void stop() {
    IntStream.rangeClosed(1, 4).forEach(this::cutPower);
  }

  @Test
  void fleet_afterEachLoss_isBroughtBackByThePage() throws Exception {
    done(1, "mycelium up --journal cassandra://db:9042/fleet --advertise host-1 --detach");
    done(
        1,
        "mycelium release install-bundled network-services; mycelium join-token create --uses 2 >token");
    for (int host : List.of(2, 3)) {
      done(
          host,
          "scp host-1:token .\nmycelium join https://host-1:7480 --token-file token --advertise host-%d --detach"
              .formatted(host));
    }
    awaitHealthy(3);
    done(2, "mycelium doctor");
    awaitOutput(
        1,
        "mycelium node remove node-1",
        said -> assertThat(said).contains("authority's key", "--force").doesNotContain("bundle"));
    copyOfAMachineStaysStopped();
    run("Before a loss");

    lose(3);
    awaitOutput(1, "mycelium get nodes", said -> assertThat(said).contains("lost"));
    run("One machine is lost");
    awaitOutput(
        1,
        "mycelium node readiness",
        said -> assertThat(said).containsPattern("witnesses:.*node-4"));

    done(2, "mycelium token create bob --role operator >bob");
    lose(1);
    awaitOutput(2, "mycelium status", said -> assertThat(said).contains("node-1 is lost"));
    done(2, "MYCELIUM_TOKEN=$(cat bob) " + SAMPLE);
    run("The only authority is lost");
    awaitHealthy(3);
    assertThat(done(1, "mycelium get problems")).doesNotContain("restore-held");
    assertThat(done(1, "mycelium token list; mycelium audit verify")).contains("bob", "intact");

    journalIsLostUnderRunningNodes();
    run("The database is lost");
    awaitHealthy(3);
    assertThat(done(1, SAMPLE + " --on node-2; mycelium audit verify")).contains("intact");

    ALL.forEach(this::lose);
    dropKeyspace();
    run("Everything is lost");
    awaitOutput(
        1,
        "mycelium status",
        said -> assertThat(said).contains("node-2 is lost", "node-4 is lost"));
    done(1, "mycelium node remove node-2 --force\nmycelium node remove node-4 --force");
    awaitHealthy(1);
    done(1, SAMPLE);
  }

  private void copyOfAMachineStaysStopped() throws Exception {
    done(4, "cp -a ../host-3/fleet . || test -s fleet/fleet.json");
    Shell.Ended refused = shell(4, "mycelium up --advertise host-4 --detach");

    assertThat(refused.code()).as(refused.output()).isOne();
    assertThat(shell(4, "mycelium status").output())
        .contains("node-3 runs already at " + address(3));
    awaitHealthy(3);
    assertThat(done(1, "mycelium describe node node-3")).containsPattern("incarnation: +1\\n");
    done(4, "mycelium down");
  }

  /** The founder was restored without a bundle, and the others have seen a later release log. */
  private void journalIsLostUnderRunningNodes() throws Exception {
    done(1, "rm machine.backup fleet/source/*; mycelium backup machine.backup");
    try (ZipFile backup = new ZipFile(home(1).resolve("machine.backup").toFile())) {
      assertThat(backup.stream().map(ZipEntry::getName)).anyMatch(name -> name.endsWith(".bundle"));
    }
    done(1, "mycelium keys generate later; mycelium release delegate later later.pub");
    awaitHealthy(3);
    dropKeyspace();
    done(1, "mycelium journal init cassandra://db:9042/fleet");
    for (int host : ALL) {
      awaitOutput(
          host,
          "mycelium status",
          said -> assertThat(said).contains("is held", "journal accept-restore"));
    }
    assertThat(shell(2, "mycelium journal accept-restore").output())
        .contains("does not hold this fleet's journal");
  }

  /** Runs the blocks of one section of the page. */
  private void run(String heading) throws Exception {
    List<String> lines = Files.readAllLines(PAGE);
    int start = lines.indexOf("## " + heading);
    long end =
        start
            + 1
            + lines.stream().skip(start + 1L).takeWhile(line -> !line.startsWith("## ")).count();
    List<Tutorial.Block> blocks =
        Tutorial.read(PAGE).blocks().stream()
            .filter(block -> block.line() > start && block.line() < end)
            .toList();
    assertThat(start).as(heading).isPositive();
    assertThat(blocks).as(heading).isNotEmpty();
    String output = "";
    for (Tutorial.Block block : blocks) {
      if (block.language().equals("text")) {
        assertThat(Tutorial.missing(local(block.text()), output)).as(output).isEmpty();
        continue;
      }
      for (int host : hosts(block.argument())) {
        output = done(host, block.text());
        assertThat(output).doesNotContain("left out: bundles", "left out: the bundle");
      }
    }
  }

  private static List<Integer> hosts(String word) {
    return switch (word) {
      case "each-host" -> ALL;
      case "other-hosts" -> List.of(2, 3);
      default -> List.of(Integer.parseInt(word.replace("host-", "")));
    };
  }

  private static String address(int host) {
    return "127.0.4." + host;
  }

  private Path home(int host) {
    return temp.resolve("host-" + host);
  }

  private String local(String text) {
    return text.replace("cassandra://db:9042/fleet", journal)
        .replaceAll("scp (host-\\d):", "cp ../$1/")
        .replaceAll("(?<!\\.\\./)host-(\\d)", "127.0.4.$1");
  }

  private Shell.Ended shell(int host, String commands) throws IOException, InterruptedException {
    Path programs = Files.createDirectories(home(host).resolve("bin"));
    Shell.program(
        programs.resolve("mycelium"),
        "MYCELIUM_SKIP_BUILD=1 MYCELIUM_CONFIG=%s MYCELIUM_DATA=%s exec %s \"$@\""
            .formatted(
                home(host).resolve("config"),
                home(host).resolve("fleet"),
                Internals.home().resolve("mycelium")));
    Shell.Ended ended = new Shell(home(host), programs, home(host)).run(local(commands));
    System.out.printf("host-%d: %s%n%s%n", host, commands, ended.output());
    return ended;
  }

  private String done(int host, String commands) throws IOException, InterruptedException {
    Shell.Ended ended = shell(host, commands);
    assertThat(ended.code()).as("%s: %s", commands, ended.output()).isZero();
    return ended.output();
  }

  private void awaitOutput(int host, String commands, Consumer<String> check) {
    await()
        .atMost(Duration.ofMinutes(2))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(3))
        .untilAsserted(() -> check.accept(shell(host, commands).output()));
  }

  /** Asks the last machine, which has no login if it has joined. */
  private void awaitHealthy(int nodes) {
    awaitOutput(
        nodes,
        "mycelium status",
        said -> assertThat(said).contains("healthy", "%d of %d up".formatted(nodes, nodes)));
  }

  private void cutPower(int host) {
    List<ProcessHandle> processes = FleetProcesses.of(home(host).resolve("fleet"));
    processes.forEach(ProcessHandle::destroyForcibly);
    await()
        .atMost(Waiting.LIMIT)
        .until(() -> FleetProcesses.of(home(host).resolve("fleet")).isEmpty());
  }

  private void lose(int host) {
    cutPower(host);
    try {
      FileTree.delete(home(host).resolve("fleet"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void dropKeyspace() {
    try (Cql cql = CassandraServer.cql(journal)) {
      var _ =
          cql.rows(
              "DROP KEYSPACE IF EXISTS " + CassandraServer.settings(journal).address().keyspace());
    }
  }
}
