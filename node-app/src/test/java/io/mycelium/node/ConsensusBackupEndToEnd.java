package io.mycelium.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Raft, BFT and the authority for workloads come back from a backup, and Raft from damage. */
@Tag("consensus")
final class ConsensusBackupEndToEnd {
  private final Path temp;
  private Program fleet;

  ConsensusBackupEndToEnd(@TempDir Path temp) {
    this.temp = temp;
    this.fleet = new Program(temp, "fleet");
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    fleet.run("down");
    fleet.assertNoOrphan();
  }

  @Test
  void backup_ofARunningAndOfAStoppedFleet_bringsTheStateBack() throws Exception {
    found("3");
    Samples.eventually(() -> assertThat(run("bft.status").path("answering").asInt()).isEqualTo(3));
    fleet.done("certificate", "init");
    String root = fleet.done("certificate", "root");
    String saved = run("bft.submit", "value=saved").path("certificate").asText();
    assertThat(backup("running"))
        .contains("advanced-consensus on node-1, node-2, node-3", "volume export");
    String lost = run("bft.submit", "value=lost").path("certificate").asText();
    long token = token("original");
    fleet.done("down");
    var _ = backup("stopped");

    restore("running");
    assertThat(token("first")).isGreaterThan(token);
    token = token("first");
    assertThat(run("bft.submit", "value=next").path("index").asInt()).isEqualTo(2);
    assertThat(run("bft.verify", "certificate=" + saved).path("value").asText()).isEqualTo("saved");
    assertThat(fleet.refused("run", "advanced-consensus", "bft.verify", "certificate=" + lost))
        .contains("not valid");
    assertThat(fleet.done("certificate", "root")).isEqualTo(root);
    assertThat(fleet.done("certificate", "crl")).contains("BEGIN X509 CRL");
    fleet.done("down");

    restore("stopped");
    assertThat(token("second")).isGreaterThan(token);
    assertThat(run("bft.submit", "value=next").path("index").asInt()).isEqualTo(3);
  }

  @Test
  void recover_whenTheOnlyMembersLogIsDamaged_keepsTheFileAndTheKeys() throws Exception {
    found("1");
    fleet.done("down");
    Path log;
    try (Stream<Path> files = Files.walk(fleet.data().resolve("nodes/node-1/data"))) {
      log =
          files.filter(file -> file.toString().contains("log_inprogress")).findAny().orElseThrow();
    }
    String damaged = Files.readString(log, ISO_8859_1).replace("turquoise", "Xurquoise");
    Files.writeString(log, damaged, ISO_8859_1);
    fleet.done("up", "--detach");

    assertThat(fleet.refused("run", "advanced-consensus", "raft.get", "key=colour"))
        .contains(log.getFileName() + " is damaged", "raft.recover");
    assertThat(run("raft.recover", "confirm=true").path("quorum").asBoolean()).isTrue();
    assertThat(run("raft.get", "key=colour").path("value").asText()).isEqualTo("turquoise");
    assertThat(Files.readString(log, ISO_8859_1)).isEqualTo(damaged);
  }

  private void found(String nodes) throws IOException, InterruptedException {
    fleet.done("up", "--nodes", nodes, "--detach");
    fleet.done(
        "release",
        "install-bundled",
        "advanced-consensus",
        "security-services",
        "--home",
        Program.HOME.toString());
    var _ = run("raft.put", "key=colour", "value=turquoise");
  }

  private String backup(String name) throws IOException, InterruptedException {
    return fleet.done("backup", temp.resolve(name + ".backup").toString());
  }

  private void restore(String name) throws IOException, InterruptedException {
    fleet.assertNoOrphan();
    fleet = new Program(temp, name);
    fleet.done("restore", temp.resolve(name + ".backup").toString());
    fleet.done("journal", "end-hold");
    fleet.done("up", "--detach");
    Samples.eventually(
        () ->
            assertThat(run("raft.get", "key=colour").path("value").asText())
                .isEqualTo("turquoise"));
  }

  private long token(String lock) throws IOException, InterruptedException {
    return run("raft.lock", "name=" + lock, "owner=test", "ttl=600").path("token").asLong();
  }

  private JsonNode run(String... operation) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("run", "advanced-consensus"));
    command.addAll(List.of(operation));
    String output = fleet.done(command.toArray(String[]::new));
    return Json.MAPPER.readTree(
        output.lines().filter(line -> line.startsWith("{")).findAny().orElseThrow());
  }
}
