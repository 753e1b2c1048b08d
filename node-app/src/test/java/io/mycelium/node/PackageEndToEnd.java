package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.security.auth.module.UnixSystem;
import io.mycelium.distribution.SparePorts;
import io.mycelium.fleet.operator.ProgramVersion;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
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
  private static final Path WORKER =
      CORE.resolveSibling("worker-" + ProgramVersion.CURRENT + ".tar.gz");
  private static final long MAX_CORE_BYTES = 100_000_000;

  @TempDir private Path temp;
  private BareShell shell;
  private Path parent;
  private Path installation;
  private Path worker;

  @BeforeAll
  static void pack(@TempDir Path temp) throws Exception {
    BareShell shell = new BareShell(temp);
    shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
    shell.environment().put("MYCELIUM_SKIP_BUILD", "1");
    assertThat(shell.done(List.of(Program.HOME.resolve("mycelium").toString(), "package")))
        .contains(CORE.getFileName().toString(), COMPONENTS.getFileName().toString())
        .contains(WORKER.getFileName().toString())
        .contains("maven-repository-" + ProgramVersion.CURRENT + ".tar.gz")
        .contains("mycelium-components_" + ProgramVersion.CURRENT + "_all.deb");
  }

  @BeforeEach
  void install() throws Exception {
    shell = new BareShell(temp);
    shell.environment().put("MYCELIUM_STARTUP_CACHE", "off");
    shell.environment().put("MYCELIUM_DATA", temp.resolve("home/fleet").toString());
    parent = Files.createDirectory(temp.resolve("my programs"));
    installation = parent.resolve(TOP);
    worker = parent.resolve("mycelium-worker-" + ProgramVersion.CURRENT);
    unpack(CORE);
    Files.createSymbolicLink(temp.resolve("mycelium"), installation.resolve("bin/mycelium"));
    shell.done(List.of("chmod", "a+rx", ".", "tools"));
    shell.done(List.of("chmod", "a+rwx", "home"));
  }

  @AfterEach
  void noOrphanSurvives() throws Exception {
    if (Files.exists(temp.resolve("home/worker"))) {
      shell.start(command("down", "--data", "home/worker")).waitFor();
    }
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
    String address = "cassandra://127.0.0.1:%d/fleet".formatted(SparePorts.next());
    assertThat(shell.refused(command("up", "--journal", address)))
        .contains("unpack cassandra-driver-");

    unpack(CORE.resolveSibling("cassandra-driver-" + ProgramVersion.CURRENT + ".tar.gz"));
    assertThat(shell.refused(command("up", "--journal", address))).contains("no Cassandra answers");
  }

  @Test
  void core_reachesForPostgres_withThatDriversArchiveAlone() throws Exception {
    String address = "postgresql://fleet@127.0.0.1:%d/fleet".formatted(SparePorts.next());
    assertThat(shell.refused(command("up", "--journal", address)))
        .contains("unpack postgresql-driver-");

    unpack(CORE.resolveSibling("postgresql-driver-" + ProgramVersion.CURRENT + ".tar.gz"));

    assertThat(shell.refused(command("up", "--journal", address)))
        .contains("does not answer", "that PostgreSQL listens there");
    assertThat(shell.refused(command("up", "--journal", "cassandra://127.0.0.1/fleet")))
        .contains("unpack cassandra-driver-");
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
    publish("empty", installation.resolve("components/empty/target/bundle"));

    done("task", "submit", "--component", "empty", "--operation", "nothing", "--wait");
    assertThat(done("describe", "instances", "empty")).contains("\"isolation\":\"process\"");

    done("down");
    shell.environment().remove("MYCELIUM_ISOLATION_MINIMUM");
    done("up", "--detach");
    done("task", "submit", "--component", "empty", "--operation", "nothing", "--wait");
    assertThat(done("memory", "measure", "--node", "node-1")).containsPattern("slots: +1");
  }

  /** As after {@code sudo -u} in another user's home folder. */
  @Test
  void relativePath_inAFolderThatCanNotBeListed_staysInThatFolder() throws Exception {
    Path box = Files.createDirectory(temp.resolve("box"));
    Path keys = Files.createDirectory(box.resolve("keys"));
    Files.setPosixFilePermissions(keys, PosixFilePermissions.fromString("rwxrwxrwx"));
    Files.setPosixFilePermissions(box, PosixFilePermissions.fromString("--x--x--x"));
    List<String> command = new ArrayList<>(List.of(BareShell.find("env").toString(), "-C", "box"));
    command.addAll(command("keys", "generate", "keys/publisher"));

    shell.done(command);

    Files.setPosixFilePermissions(box, PosixFilePermissions.fromString("rwx------"));
    assertThat(keys.resolve("publisher.key")).isRegularFile();
  }

  @Test
  void demo_withComponents_seesAllOfIt() throws Exception {
    unpack(COMPONENTS);

    assertThat(done("demo"))
        .contains(
            "programs run unconfined",
            "skip  its program goes on",
            "The others passed.",
            "first install bubblewrap");
  }

  @Test
  void worker_isSmallUnpacked_andNamesTheFullArchiveForWhatItLacks() throws Exception {
    unpack(WORKER);

    try (Stream<Path> files = Files.walk(worker)) {
      assertThat(files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum())
          .isLessThan(MAX_CORE_BYTES);
    }
    assertThat(worker.resolve("lib").toFile().list())
        .noneMatch(jar -> jar.matches("(pekko-remote|pekko-cluster_|h2|jetty|maven).*"));
    assertThat(shell.refused(onWorker("get", "nodes")))
        .contains("for 'get', install " + CORE.getFileName());
    assertThat(shell.refused(onWorker("up")))
        .contains("holds no worker", "install " + CORE.getFileName());
  }

  @Test
  void worker_joins_runsBothTiersAndAScript_andLeavesToAMemberWhatNeedsAModule() throws Exception {
    // The bare shell has no bubblewrap.
    shell.environment().put("MYCELIUM_PROGRAMS_SANDBOX", "auto");
    unpack(WORKER);
    String address = "127.47.0." + new SecureRandom().nextInt(2, 255);
    done("up", "--advertise", address, "--detach");
    shell.environment().put("MYCELIUM_JOIN_TOKEN", done("join-token", "create").strip());
    assertThat(shell.done(onWorker("join", address, "--detach"))).contains("READY worker-1");
    Path sources = Files.createDirectory(temp.resolve("sources"));
    SampleComponents.script(sources.resolve("copy"));
    SampleComponents.painter(sources.resolve("painter"), installation.resolve("lib"));
    Files.writeString(sources.resolve("in.txt"), "through a worker");
    shell.done(List.of("chmod", "-R", "a+rX", "sources"));
    done("publish", "sources/copy");
    done("keys", "generate", "home/publisher");
    publish("empty", installation.resolve("components/empty/target/bundle"));
    publish("painter", sources.resolve("painter"));

    done("run", "empty", "nothing", "--on", "worker-1");
    done("run", "copy", "main", "--on", "worker-1", "--file=sources/in.txt", "--output-dir=home/o");
    assertThat(temp.resolve("home/o/out.txt")).hasContent("through a worker");
    assertThat(done("run", "painter", "where", "--on", "worker-1"))
        .contains(worker.resolve("runtime").toString(), "ChildProgram");
    assertThat(shell.refused(command("run", "painter", "paint", "--on", "worker-1")))
        .contains("needs the JDK module java.desktop");
    done("run", "painter", "paint");

    assertThat(shell.done(onWorker("status", "-o", "yaml"))).contains("worker");
    assertThat(shell.done(onWorker("doctor"))).contains("this worker reaches " + address);
    assertThat(shell.done(onWorker("restart"))).contains("have restarted");
    shell.done(onWorker("down"));
    assertThat(shell.done(onWorker("journal", "accept-restore"))).contains("this worker accepts");
    assertThat(shell.refused(onWorker("journal", "migrate")))
        .contains("install " + CORE.getFileName());
    assertThat(shell.refused(command(worker.resolve("bin/mycelium"), "journal", "accept-restore")))
        .contains("install " + CORE.getFileName());
    assertThat(Files.readString(temp.resolve("home/worker/warden.log")))
        .doesNotContain("NoClassDefFoundError");
    assertThat(Files.readString(temp.resolve("home/worker/nodes/worker-1/node.log")))
        .doesNotContainPattern("NoClassDefFoundError: (?!java/awt)");
  }

  private void publish(String component, Path prepared) throws Exception {
    String bundle = "home/%s.bundle".formatted(component);
    done("bundle", "create", prepared.toString(), "--key", "home/publisher.key", "-o", bundle);
    done("release", "delegate", component, "home/publisher.pub");
    done("release", "publish", bundle, "--key", "home/publisher.key");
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
    return command(temp.resolve("mycelium"), arguments);
  }

  private List<String> onWorker(String... arguments) {
    List<String> command = command(worker.resolve("bin/mycelium"), arguments);
    command.add("--data=home/worker");
    return command;
  }

  private List<String> command(Path launcher, String... arguments) {
    List<String> command = new ArrayList<>();
    // Root could write to read-only files.
    if (new UnixSystem().getUid() == 0) {
      command.add(BareShell.find("setpriv").toString());
      command.addAll(List.of("--reuid=65534", "--regid=65534", "--clear-groups"));
    }
    command.add(launcher.toString());
    command.addAll(List.of(arguments));
    return command;
  }
}
