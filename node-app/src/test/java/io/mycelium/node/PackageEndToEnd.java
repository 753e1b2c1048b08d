package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.security.auth.module.UnixSystem;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.persistence.cassandra.CassandraServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The archives of {@code ./mycelium package}, unpacked read-only into a path with a space, and run
 * through a link by a user who is not root and has no Java.
 */
@Tag("package")
@SuppressWarnings("NullAway.Init")
final class PackageEndToEnd {
  private static final String TOP = "mycelium-" + ProgramVersion.CURRENT;
  private static final Path CORE = Program.HOME.resolve("build/" + TOP + ".tar.gz");
  private static final Path COMPONENTS =
      CORE.resolveSibling("components-" + ProgramVersion.CURRENT + ".tar.gz");
  private static final long MAX_CORE_BYTES = 100_000_000;

  @TempDir private Path temp;
  private BareShell shell;
  private Path parent;
  private Path installation;

  @BeforeAll
  static void pack(@TempDir Path temp) throws Exception {
    BareShell shell = new BareShell(temp);
    shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
    shell.environment().put("MYCELIUM_SKIP_BUILD", "1");
    assertThat(shell.done(List.of(Program.HOME.resolve("mycelium").toString(), "package")))
        .contains(CORE.getFileName().toString(), COMPONENTS.getFileName().toString());
  }

  @BeforeEach
  void install() throws Exception {
    shell = new BareShell(temp);
    shell.environment().put("MYCELIUM_STARTUP_CACHE", "off");
    shell.environment().put("MYCELIUM_DATA", temp.resolve("home/fleet").toString());
    parent = Files.createDirectory(temp.resolve("my programs"));
    installation = parent.resolve(TOP);
    unpack(CORE);
    Files.createSymbolicLink(temp.resolve("mycelium"), installation.resolve("bin/mycelium"));
    shell.done(List.of("chmod", "a+rx", ".", "tools"));
    shell.done(List.of("chmod", "a+rwx", "home"));
  }

  @AfterEach
  void noOrphanSurvives() throws Exception {
    shell.start(command("down")).waitFor();
    shell.done(List.of("chmod", "-R", "u+w", parent.toString()));
    new Program(temp, "home/fleet").assertNoOrphan();
  }

  @Test
  void core_isOneSmallFolder_withTheModulesThatLibrariesNeed() throws Exception {
    assertThat(Files.size(CORE)).isLessThan(MAX_CORE_BYTES);
    assertThat(parent.toFile().list()).containsExactly(TOP);
    assertThat(shell.done(List.of(installation + "/runtime/bin/java", "--list-modules")))
        .contains("java.se@", "jdk.unsupported@", "jdk.crypto.cryptoki@", "jdk.management@")
        .contains("jdk.charsets@", "jdk.localedata@", "jdk.zipfs@", "jdk.httpserver@", "jdk.jfr@");
  }

  @Test
  void core_withoutComponents_saysWhatDemoAndBenchNeed() throws Exception {
    assertThat(shell.refused(command("demo"))).contains("tar -xzf " + COMPONENTS.getFileName());
    assertThat(shell.refused(command("bench", "start"))).contains("needs a checkout");
  }

  @Test
  void core_reachesForCassandra_onlyWithTheDriversArchive() throws Exception {
    String address = "cassandra://127.0.0.1:%d/fleet".formatted(CassandraServer.freePort());
    assertThat(shell.refused(command("up", "--journal", address)))
        .contains("unpack cassandra-driver-");

    unpack(CORE.resolveSibling("cassandra-driver-" + ProgramVersion.CURRENT + ".tar.gz"));
    assertThat(shell.refused(command("up", "--journal", address))).contains("no Cassandra answers");
  }

  @Test
  void core_trustsTheAuthoritiesThatItIsGiven() throws Exception {
    shell.environment().put("MYCELIUM_TRUST_STORE", "missing.jks");
    assertThat(shell.refused(command("--version"))).contains("'missing.jks', which can't be read");

    Path store = installation.resolve("runtime/lib/security/cacerts");
    shell.environment().put("MYCELIUM_TRUST_STORE", store.toString());
    shell.environment().put("JDK_JAVA_OPTIONS", "-XshowSettings:properties");
    assertThat(done("--version")).contains("javax.net.ssl.trustStore = " + store);
  }

  @Test
  void fleet_ofTheCore_runsTasksInALayerAndAProcess_andWalksItsHeap() throws Exception {
    shell.environment().put("MYCELIUM_ISOLATION_MINIMUM", "process");
    done("up", "--nodes", "1", "--detach");
    done("keys", "generate", "home/publisher");
    String prepared = installation.resolve("components/empty/target/bundle").toString();
    done("bundle", "create", prepared, "--key", "home/publisher.key", "-o", "home/empty.bundle");
    done("release", "delegate", "empty", "home/publisher.pub");
    done("release", "publish", "home/empty.bundle", "--key", "home/publisher.key");

    done("task", "submit", "--component", "empty", "--operation", "nothing", "--wait");
    assertThat(done("describe", "instances", "empty")).contains("\"isolation\":\"process\"");

    done("down");
    shell.environment().remove("MYCELIUM_ISOLATION_MINIMUM");
    done("up", "--detach");
    done("task", "submit", "--component", "empty", "--operation", "nothing", "--wait");
    assertThat(done("memory", "measure", "--node", "node-1")).containsPattern("slots: +1");
  }

  @Test
  void demo_withComponents_seesAllOfIt() throws Exception {
    unpack(COMPONENTS);

    assertThat(done("demo")).contains("All steps of the demo passed.");
  }

  private void unpack(Path archive) throws Exception {
    shell.done(List.of("chmod", "-R", "u+w", parent.toString()));
    shell.done(List.of("tar", "-xpzf", archive.toString(), "-C", parent.toString()));
    shell.done(List.of("chmod", "-R", "a-w", parent.toString()));
    shell.done(List.of("chmod", "a+rx", parent.toString()));
  }

  private String done(String... arguments) throws Exception {
    return shell.done(command(arguments));
  }

  private List<String> command(String... arguments) {
    List<String> command = new ArrayList<>();
    // Root could write to read-only files.
    if (new UnixSystem().getUid() == 0) {
      command.add(BareShell.find("setpriv").toString());
      command.addAll(List.of("--reuid=65534", "--regid=65534", "--clear-groups"));
    }
    command.add(temp.resolve("mycelium").toString());
    command.addAll(List.of(arguments));
    return command;
  }
}
