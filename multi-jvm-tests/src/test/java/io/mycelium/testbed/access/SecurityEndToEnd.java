package io.mycelium.testbed.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.cluster.IdentityFiles;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.testbed.Fleet;
import io.mycelium.testbed.FleetExtension;
import io.mycelium.testbed.FleetPlan;
import io.mycelium.testbed.Internals;
import io.mycelium.testbed.Verbs;
import io.mycelium.testbed.Waiting;
import io.mycelium.testbed.support.Bundled;
import io.mycelium.testbed.support.Shell;
import io.mycelium.testbed.support.Tutorial;
import io.mycelium.testbed.support.Tutorial.Block;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The security services in a layer on the first node, and in a process on the second. */
@Tag("security")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SecurityEndToEnd {

  private static final String ENGINE = "security-services";
  private static final String NETWORK = "network-services";
  private static final String RSYSLOG =
      """
      module(load="imtcp")
      input(type="imtcp" address="127.0.0.1" port="0" listenPortFileName="WORK/port")
      template(name="parsed" type="string"
        string="%protocol-version% %syslogfacility% %app-name% %msgid% %msg%\\n")
      action(type="omfile" file="WORK/syslog" template="parsed")
      """;

  @RegisterExtension
  static final FleetExtension FLEET =
      FleetExtension.of(
          FleetPlan.aFleet()
              .withNodes(2)
              .publishing(ENGINE, "10m")
              .publishing(NETWORK, "10m")
              .withSetting("mycelium.instance.idle-grace", "10m")
              .withSetting("mycelium.unload.collection-interval", "1s")
              .withSetting("mycelium.nodes.node-2.isolation.components." + ENGINE, "process"));

  private final Fleet fleet = FLEET.fleet();
  private final Verbs verbs = fleet.verbs();
  private final Path work = fleet.work();

  @Test
  @Order(1)
  void page_doesWhatItSays_andRsyslogParsesTheRecords() throws Exception {
    Path config = work.resolve("rsyslog.conf");
    Files.writeString(config, RSYSLOG.replace("WORK", work.toString()));
    Process rsyslog =
        new ProcessBuilder(
                Shell.onPath("rsyslogd").toString(), "-n", "-iNONE", "-f", config.toString())
            .redirectErrorStream(true)
            .redirectOutput(work.resolve("rsyslog.log").toFile())
            .start();
    try {
      Waiting.awaitTrue("the port of rsyslog", Waiting.LIMIT, () -> !read("port").isBlank());
      runPage(read("port").strip());
      Waiting.awaitTrue(
          "the last record", Waiting.LIMIT, () -> read("syslog").contains("certificate.revoked"));
      assertThat(read("syslog"))
          .containsOnlyOnce("1 13 security-services policy.denied {\"cursor\":")
          .contains("policy.cleared", "certificate.issued");
      verbs.done("resident", "remove", "syslog");
    } finally {
      rsyslog.destroy();
    }
  }

  private void runPage(String port) throws Exception {
    Path programs = Files.createDirectories(work.resolve("programs"));
    Shell.program(
        programs.resolve("mycelium"),
        "MYCELIUM_SKIP_BUILD=1 MYCELIUM_DATA=%s exec %s \"$@\""
            .formatted(fleet.directory(), Internals.launcher(verbs)));
    Shell shell = new Shell(work, programs, work);
    String output = "";
    Path page = fleet.projectHome().resolve("components/security-services/README.md");
    for (Block block : Tutorial.read(page).blocks()) {
      if (block.isFile()) {
        Files.writeString(work.resolve(block.argument()), block.text());
      } else if (block.language().equals("text")) {
        assertThat(Tutorial.missing(block.text(), output)).as(output).isEmpty();
      } else {
        Shell.Ended ended = shell.run(block.text().replace(":5514", ":" + port));
        output = ended.output();
        assertThat(ended.code() != 0).as(output).isEqualTo(block.argument().equals("fails"));
      }
    }
  }

  @Test
  @Order(2)
  void operator_changesNeitherPolicyNorAuthority_andRefusalsAreRecorded() throws IOException {
    Verbs olga =
        verbs.withToken(verbs.done("token", "create", "olga", "--role", "operator").strip());
    String file = work.resolve("fleet.policy").toString();

    assertThat(olga.refused("policy", "set", file)).contains("this needs admin");
    assertThat(olga.refused("secret", "set", ENGINE, "x", "--file", file))
        .contains("needs the role admin");
    assertThat(verbs.withToken("wrong-token").refused("policy", "clear")).contains("not valid");
    assertThat(verbs.refused("certificate", "init")).contains("has an authority already");
    assertThat(verbs.done("secret", "list")).containsOnlyOnce("authority-");
    assertThat(verbs.refused("certificate", "issue", "web", work.resolve("web.key").toString()))
        .contains("was not sent");
    assertThat(verbs.done("certificate", "list", "--node", "node-2"))
        .containsPattern("web.shop +revoked .* shop");
    assertThat(verbs.done("run", ENGINE, "audit.search", "type=login"))
        .contains("\"principal\":\"olga\"", "POST /v1/policy/clear", "\"address\":\"127.")
        .doesNotContain("wrong-token");
  }

  @Test
  @Order(2)
  void workloadCertificate_isNoCertificateOfANode() throws Exception {
    X509Certificate authority =
        IdentityFiles.loadAuthorityCertificate(fleet.directory().resolve("authority"));
    byte[] workload =
        NodeCertificates.decoded(Files.readAllBytes(work.resolve("web.pem"))).getEncoded();

    assertThatThrownBy(
            () ->
                new NodeCertificates("fleet", authority)
                    .keyOf(workload, InstantSource.system().instant()))
        .hasMessageContaining("does not chain with any of the trust anchors");
  }

  @Test
  @Order(4)
  void taskRules_holdOnADrainedNode_forRetriesAndResidents() throws IOException {
    verbs.done("task", "submit", "--id", "old", "--component", NETWORK, "--operation", "none");
    verbs.done("wait", "task", "old", "--for", "state=failed");
    verbs.done("node", "drain", "node-2");
    verbs.done("policy", "set", policy("deny task nothing: tier == 'layer'"), "--node", "node-2");

    assertThat(verbs.refused("policy", "set", policy("deny task bad: 1 +")))
        .contains("not compile");
    assertThat(verbs.refused("task", "retry", "old", "--node", "node-1"))
        .contains("rule 'nothing'");
    assertThat(verbs.refused("run", NETWORK, "monitor.sample", "--node", "node-2"))
        .contains("rule 'nothing'");
    assertThat(
            verbs.refused(
                "resident", "add", "r", "--component", NETWORK, "--operation", "x", "--on", "all"))
        .contains("rule 'nothing'");
    verbs.done("node", "resume", "node-2");
    assertThat(
            verbs.done("run", ENGINE, "policy.test", "rules=deny task all: true", "--on", "node-2"))
        .contains("\"task\":\"old\"")
        .doesNotContain("\"component\":\"" + ENGINE);
  }

  /** Runs before the drain, whose end reaches the other node only with its next gossip. */
  @Test
  @Order(3)
  void loadRule_unloadsAnIdleSlot_andKeepsItFromOneNode() throws IOException {
    verbs.done("run", NETWORK, "monitor.sample", "--on", "node-1");
    verbs.done("policy", "set", policy("deny load not-here: node.name == 'node-1'"));

    verbs.done("wait", "instance", "node-1/" + NETWORK, "--for", "slot=unloaded");
    assertThat(verbs.refused("run", NETWORK, "monitor.sample", "--on", "node-1"))
        .contains("rule 'not-here'", "denies this load");
    verbs.done("run", NETWORK, "monitor.sample");
    verbs.done("policy", "clear");
  }

  @Test
  @Order(5)
  void policy_withoutItsEngine_refusesAfterARestart_untilItIsCleared() {
    verbs.done(
        "release",
        "yank",
        ENGINE,
        Bundled.version(ENGINE),
        "--reason",
        "test",
        "--key",
        fleet.publisher().key().toString());
    fleet.node("node-1").kill().awaitReady();

    assertThat(
            verbs.refused("run", NETWORK, "monitor.sample", "--node", "node-1", "--timeout", "10"))
        .contains("security-services can't answer", "mycelium policy clear");
    verbs.done("policy", "clear", "--node", "node-1");
    verbs.done("run", NETWORK, "monitor.sample", "--node", "node-1", "--on", "node-1");
    assertThat(verbs.done("events", "--id", "KeyValue|core:policy")).contains("key-value.deleted");
    assertThat(verbs.done("policy", "show", "1")).contains("deny task no-config");
  }

  private String policy(String rules) throws IOException {
    return Files.writeString(work.resolve("test.policy"), "\ufeff" + rules + "\r\n").toString();
  }

  private String read(String name) {
    try {
      return Files.exists(work.resolve(name)) ? Files.readString(work.resolve(name)) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
