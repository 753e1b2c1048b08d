package io.mycelium.runtime.confinement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The program that {@link CgroupLimitsTest} runs as root in a kernel of its own. Each method that
 * is not private is a scenario; it makes the groups that systemd would make, and enters them.
 */
final class CgroupScenarios {
  /** Printed behind the name of a scenario that went well. */
  static final String PASSED = ": passed";

  private static final Path MOUNT = Path.of("/sys/fs/cgroup");
  private static final List<String> ALL = List.of("cpu", "memory", "pids");
  private static final Confinement.Limits AMPLE = new Confinement.Limits(256L << 20, 100);

  // These two fill their memory in user mode. User-mode Linux 6.1 panics if a group reaches its
  // limit while the kernel fills a process's buffer, as it does for a read of /dev/zero.
  private static final String ALLOCATES = "x=x; while :; do x=$x$x; done";
  private static final String TAKES_24_MIB = "x=x; for i in $(seq 23); do x=$x$x; done; y=$x; z=$x";

  private static final String FORKS = "while :; do sleep 1000 & done";
  private static final int KILLED = 128 + 9;
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private CgroupScenarios() {}

  static Stream<String> names() {
    return scenarios().map(Method::getName);
  }

  private static Stream<Method> scenarios() {
    return Arrays.stream(CgroupScenarios.class.getDeclaredMethods())
        .filter(each -> each.getModifiers() == 0);
  }

  /** Runs all; with an argument it is the node of another user, which only holds a process. */
  public static void main(String[] arguments) throws Exception {
    if (arguments.length > 0) {
      holdsAProcess(CgroupConfinement.ofThisProcess());
      return;
    }
    for (Method each : scenarios().toList()) {
      String outcome = PASSED;
      try {
        each.invoke(new CgroupScenarios());
      } catch (InvocationTargetException e) {
        StringWriter trace = new StringWriter();
        e.printStackTrace(new PrintWriter(trace));
        outcome = ": failed: " + trace;
      }
      enter(new ControlGroup(MOUNT));
      System.out.println(each.getName() + outcome);
    }
  }

  void process_thatAllocatesWithoutEnd_isKilled_andItsNeighbourLives() throws Exception {
    Confinement confinement = delegated("allocates", "node");
    Process greedy = waiting(ALLOCATES);
    Process neighbour = waiting("echo alive");
    Confinement.Held held =
        confinement.hold("greedy", greedy.pid(), new Confinement.Limits(16L << 20, 10));
    Confinement.Held other = confinement.hold("neighbour", neighbour.pid(), AMPLE);
    assertThat(unit("allocates").resolve("mycelium-greedy/cpu.weight")).hasContent("50");

    go(greedy);

    assertThat(exit(greedy)).isEqualTo(KILLED);
    assertThat(mostMemory(unit("allocates").resolve("mycelium-greedy"))).isBetween(1L, 16L << 20);
    go(neighbour);
    assertThat(neighbour.inputReader().readLine()).isEqualTo("alive");
    assertThat(exit(neighbour)).isZero();
    held.close();
    other.close();
    awaitNothingIn("allocates");
    assertThat(held.shortage()).contains(Confinement.Shortage.MEMORY);
    assertThat(other.shortage()).isEmpty();
  }

  void process_thatNeedsMoreThanItsMemory_isNotSwappedOut() throws Exception {
    assertThat(Files.readAllLines(Path.of("/proc/swaps"))).hasSize(2);
    Confinement confinement = delegated("swaps", "node");
    Process process = waiting(TAKES_24_MIB);
    Confinement.Held held =
        confinement.hold("x", process.pid(), new Confinement.Limits(16L << 20, 10));

    go(process);

    assertThat(exit(process)).isEqualTo(KILLED);
    held.close();
  }

  void process_thatForksWithoutEnd_isStopped_andAllEndsWithItsGroup() throws Exception {
    Confinement confinement = delegated("forks", "node");
    Process process = waiting(FORKS);
    Confinement.Held held =
        confinement.hold("x", process.pid(), new Confinement.Limits(64L << 20, 20));

    go(process);

    assertThat(exit(process)).as("the shell can't fork").isEqualTo(2);
    assertThat(Files.readAllLines(unit("forks").resolve("mycelium-x/cgroup.procs"))).hasSize(19);
    held.close();
    awaitNothingIn("forks");
    assertThat(held.shortage()).contains(Confinement.Shortage.PROCESSES);
  }

  void part_holdsAllInItTogether_andGoesWithTheLast() throws Exception {
    Confinement part =
        delegated("part", "node").within("programs", new Confinement.Limits(16L << 20, 20));
    Process forks = waiting(FORKS);
    Process allocates = waiting(ALLOCATES);
    Confinement.Held first = part.hold("1", forks.pid(), AMPLE);
    Confinement.Held second = part.hold("2", allocates.pid(), AMPLE);

    go(allocates);
    assertThat(exit(allocates)).isEqualTo(KILLED);
    Path programs = unit("part").resolve("mycelium-programs");
    assertThat(mostMemory(programs)).isBetween(1L, 16L << 20);
    second.close();
    go(forks);
    assertThat(exit(forks)).isEqualTo(2);
    assertThat(Files.readAllLines(programs.resolve("mycelium-1/cgroup.procs"))).hasSize(19);
    first.close();
    awaitNothingIn("part");
  }

  void leftovers_ofAnEarlierStart_areEnded() throws Exception {
    Confinement earlier = delegated("leftovers", "node");
    Process slot = waiting("");
    Process program = waiting("");
    Process ofAnotherNode = waiting("");
    earlier.hold("a-slot", slot.pid(), AMPLE);
    earlier.within("a-programs", AMPLE).hold("1", program.pid(), AMPLE);
    Confinement.Held other = earlier.hold("b-slot", ofAnotherNode.pid(), AMPLE);
    Process paused = waiting("");
    earlier.hold("a-attempt", paused.pid(), AMPLE);

    CgroupConfinement.ofThisProcess().endLeftovers("a-", List.of("a-attempt"));

    assertThat(exit(slot)).isEqualTo(KILLED);
    assertThat(exit(program)).isEqualTo(KILLED);
    assertThat(ofAnotherNode.isAlive()).isTrue();
    assertThat(paused.isAlive()).isTrue();
    CgroupConfinement.ofThisProcess().find("a-attempt").close();
    other.close();
    awaitNothingIn("leftovers");
  }

  void unit_withoutASubgroup_getsOneForTheNode() throws Exception {
    Confinement confinement = delegated("alone", "");

    assertThat(confinement.describe()).isEqualTo(heldTo("memory, pids, cpu", unit("alone")));
    assertThat(Path.of("/proc/self/cgroup")).hasContent("0::/system.slice/alone.service/node");
    assertThat(CgroupConfinement.ofThisProcess().describe()).isEqualTo(confinement.describe());
    holdsAProcess(confinement);
  }

  void unit_ofAnotherUser_isSharedOutByThatUser() throws Exception {
    ControlGroup unit = delegatedUnit("user");
    UserPrincipal nobody =
        unit.path().getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody");
    for (String each : List.of("", "cgroup.procs", "cgroup.subtree_control", "cgroup.threads")) {
      Files.setOwner(unit.path().resolve(each), nobody);
    }
    enter(unit);
    // It may read what the tests are made of, wherever that is, and write what is its own.
    String reads = "+dac_read_search";
    Process node =
        new ProcessBuilder(
                "setpriv",
                "--reuid=nobody",
                "--inh-caps=" + reads,
                "--ambient-caps=" + reads,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                CgroupScenarios.class.getName(),
                "as a node")
            .inheritIO()
            .start();

    assertThat(exit(node)).isZero();
    assertThat(Files.getOwner(unit.path().resolve("node"))).isEqualTo(nobody);
    awaitNothingIn("user");
  }

  void unit_thatIsNotDelegated_isLeftAsItIs() throws Exception {
    enter(group("system.slice/plain.service", ALL));

    Confinement confinement = CgroupConfinement.ofThisProcess();

    assertThat(confinement.describe()).startsWith("not enforced").contains("Delegate=yes");
    awaitNothingIn("plain");
  }

  void unit_withSomeControllers_isHeldToThese() throws Exception {
    ControlGroup unit = group("some.slice/some.service", List.of("memory", "pids"));
    ControlGroup ofNode = unit.child("node");
    ofNode.create();
    enter(ofNode);

    Confinement confinement = CgroupConfinement.ofThisProcess();

    assertThat(confinement.describe()).isEqualTo(heldTo("memory, pids", unit.path()));
    holdsAProcess(confinement);
  }

  void node_inTheGroupOfTheMachine_holdsBelowIt() throws Exception {
    Confinement confinement = CgroupConfinement.ofThisProcess();

    assertThat(confinement.describe()).isEqualTo(heldTo("memory, pids, cpu", MOUNT));
    assertThat(Path.of("/proc/self/cgroup")).hasContent("0::/");
    holdsAProcess(confinement);
  }

  void node_inAContainer_leavesItsTopGroup() throws Exception {
    ControlGroup top = group("system.slice/container", ALL);
    enter(top);

    Confinement confinement = CgroupConfinement.of(top.path(), "0::/\n");

    assertThat(confinement.describe()).isEqualTo(heldTo("memory, pids, cpu", top.path()));
    holdsAProcess(confinement);
  }

  private static void holdsAProcess(Confinement confinement) throws Exception {
    Process process = waiting("");
    try (Confinement.Held _ = confinement.hold("x", process.pid(), AMPLE)) {
      assertThat(Files.readString(Path.of("/proc/%d/cgroup".formatted(process.pid()))))
          .endsWith("/mycelium-x\n");
    }
    assertThat(exit(process)).isEqualTo(KILLED);
  }

  private static long mostMemory(Path group) throws IOException {
    return Long.parseLong(Files.readString(group.resolve("memory.peak")).strip());
  }

  private static String heldTo(String controllers, Path group) {
    return "limited (%s) by control groups below %s".formatted(controllers, group);
  }

  /** As a node of a unit with {@code Delegate=yes}, and {@code DelegateSubgroup=} unless empty. */
  private static Confinement delegated(String name, String subgroup) throws IOException {
    ControlGroup unit = delegatedUnit(name);
    ControlGroup ofNode = subgroup.isEmpty() ? unit : unit.child(subgroup);
    ofNode.create();
    enter(ofNode);
    return CgroupConfinement.ofThisProcess();
  }

  private static ControlGroup delegatedUnit(String name) throws IOException {
    ControlGroup unit = group("system.slice/" + name + ".service", ALL);
    Files.getFileAttributeView(unit.path(), UserDefinedFileAttributeView.class)
        .write("delegate", ByteBuffer.wrap("1".getBytes(StandardCharsets.US_ASCII)));
    return unit;
  }

  private static Path unit(String name) {
    return MOUNT.resolve("system.slice/" + name + ".service");
  }

  /** Makes a group in one of the first level, which has these controllers. */
  private static ControlGroup group(String name, List<String> controllers) throws IOException {
    ControlGroup group = new ControlGroup(MOUNT.resolve(name));
    new ControlGroup(MOUNT).enable(controllers);
    group.create();
    group.parent().enable(controllers);
    return group;
  }

  private static void enter(ControlGroup group) throws IOException {
    group.take(ProcessHandle.current().pid());
  }

  /** A process that does something once it is told to. */
  private static Process waiting(String script) throws IOException {
    return new ProcessBuilder("sh", "-c", "read go; " + script).start();
  }

  private static int exit(Process process) throws Exception {
    return process.onExit().get(PATIENCE.toSeconds(), TimeUnit.SECONDS).exitValue();
  }

  private static void go(Process process) throws IOException {
    process.outputWriter().append("go\n").flush();
  }

  private static void awaitNothingIn(String unit) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () -> assertThat(new ControlGroup(unit(unit)).children("mycelium-")).isEmpty());
  }
}
