package io.mycelium.testbed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each fault and its reverse, against plain sockets and small programs. */
@Tag("hosts")
class NetworkTest {
  private static final int PORT = 7000;

  /** How long a test listens for a packet that must not come. */
  private static final int SILENCE_MS = 300;

  private static final int ANSWER_MS = 30_000;

  /** Connects to b, sends one byte, and echoes what it receives. */
  private static final String ECHO = "exec 3<>/dev/tcp/b/" + PORT + "; printf 1 >&3; cat <&3 >&3";

  @TempDir Path work;
  private Network network;
  private Host a;
  private Host b;
  private Host c;

  @BeforeEach
  void create() {
    network = Network.create(work);
    a = network.add("a");
    b = network.add("b");
    c = network.add("c");
  }

  @AfterEach
  void remove() {
    network.close();
  }

  @Test
  void hosts_haveTheirOwnNameDiskAndProcesses_andNoRouteOutside() throws IOException {
    a.done("sh", "-c", "echo text >note");
    a.start(a.command("sleep", "600"));
    Waiting.awaitTrue("the program", Waiting.LIMIT, () -> a.processes().size() == 1);

    assertThat(a.done("uname", "-n")).isEqualTo("a\n");
    assertThat(a.done("getent", "passwd", "0")).contains(":" + a.directory() + ":");
    assertThat(a.done("getent", "hosts", "c")).startsWith("10.0.0.3 ");
    assertThat(a.done("ip", "route").lines()).singleElement().asString().startsWith("10.0.0.0/24");
    assertThat(a.file("note")).hasContent("text");
    assertThat(b.run("cat", a.directory().resolve("note").toString()).code()).isEqualTo(1);
    assertThat(b.processes()).isEmpty();
    assertArrives(a, b);
  }

  @Test
  void partition_dropsBothDirectionsBetweenTheGroupsOnly() throws IOException {
    try (Fault _ = network.partition(List.of(a), List.of(b))) {
      assertDropped(a, b);
      assertDropped(b, a);
      assertArrives(a, c);
      assertArrives(c, b);
    }
    assertArrives(a, b);
    assertArrives(b, a);
  }

  @Test
  void partitionOneWay_letsTheOtherDirectionPass() throws IOException {
    try (Fault _ = network.partitionOneWay(List.of(a), List.of(b, c))) {
      assertDropped(a, c);
      assertArrives(c, a);
    }
    assertArrives(a, c);
  }

  @Test
  void faults_thatOverlap_endOneByOne() throws IOException {
    Fault isolation = a.isolate();
    Fault partition = network.partition(List.of(a), List.of(b));
    assertDropped(c, a);
    assertDropped(a, c);

    isolation.undo();
    isolation.undo();
    assertArrives(c, a);
    assertDropped(a, b);
    assertThat(network.faults()).containsExactly(partition);

    network.heal();
    assertArrives(a, b);
  }

  @Test
  void blockPort_leavesOtherPortsOpen() throws IOException {
    try (ServerSocket _ = b.listen(PORT);
        ServerSocket _ = b.listen(PORT + 1)) {
      try (Fault _ = b.blockPort(PORT)) {
        assertThatThrownBy(() -> connect(a, b, PORT, SILENCE_MS))
            .isInstanceOf(SocketTimeoutException.class);
        connect(a, b, PORT + 1, ANSWER_MS).close();
      }
      connect(a, b, PORT, ANSWER_MS).close();
    }
  }

  @Test
  void losePackets_dropsItsShareOnce_alsoWithADelay() throws IOException {
    try (Fault _ = a.losePackets(50);
        Fault _ = a.delay(Duration.ofMillis(1))) {
      // Six standard deviations around 300; losing twice would leave 150.
      assertThat(arrived(a, b, 200) + arrived(b, a, 200) + arrived(a, c, 200)).isBetween(226, 374);
      assertThat(arrived(b, c, 200)).isEqualTo(200);
    }
    assertThat(arrived(a, b, 200)).isEqualTo(200);
  }

  @Test
  void delay_holdsPacketsBack_andKeepsAStreamIntact() throws Exception {
    byte[] sent = new byte[2 << 20];
    new SplittableRandom(1).nextBytes(sent);
    try (ServerSocket server = b.listen(PORT);
        Fault _ = a.delay(Duration.ofMillis(30));
        Fault _ = b.delay(Duration.ofMillis(20))) {
      long start = System.nanoTime();
      try (Socket client = connect(a, b, PORT, ANSWER_MS);
          Socket accepted = server.accept()) {
        assertThat(Duration.ofNanos(System.nanoTime() - start))
            .isGreaterThanOrEqualTo(Duration.ofMillis(2 * (30 + 20)));
        accepted.setSoTimeout(ANSWER_MS);
        var received = new FutureTask<>(() -> accepted.getInputStream().readNBytes(sent.length));
        Thread.ofPlatform().start(received);
        client.getOutputStream().write(sent);
        assertThat(received.get()).isEqualTo(sent);
      }
    }
    try (Fault _ = a.delay(Duration.ofMinutes(1))) {
      assertDropped(a, b);
      assertArrives(b, c);
    }
    assertArrives(a, b);
  }

  @Test
  void freeze_stopsPrograms_whichGoOnAfterwards() throws IOException {
    try (ServerSocket server = b.listen(PORT);
        Socket echo = startEcho(server)) {
      try (Fault _ = a.freeze()) {
        echo.getOutputStream().write(7);
        assertSilent(echo);
      }
      assertThat(echo.getInputStream().read()).isEqualTo(7);
    }
  }

  @Test
  void kill_endsConnectionsAtOnce_andItsReverseRestarts() throws IOException {
    AtomicInteger restarts = new AtomicInteger();
    a.onRestart(restarts::incrementAndGet);
    try (ServerSocket server = b.listen(PORT);
        Socket echo = startEcho(server);
        Fault _ = a.kill()) {
      assertThat(a.processes()).isEmpty();
      assertThat(echo.getInputStream().read()).isEqualTo(-1);
      assertThatThrownBy(() -> connect(b, a, PORT, ANSWER_MS)).isInstanceOf(ConnectException.class);
      assertThat(restarts).hasValue(0);
    }
    assertThat(restarts).hasValue(1);
  }

  @Test
  void powerOff_sendsNothing_andTheNextBootKnowsNoConnection() throws IOException {
    AtomicInteger restarts = new AtomicInteger();
    a.onRestart(restarts::incrementAndGet);
    try (ServerSocket server = b.listen(PORT);
        Socket echo = startEcho(server)) {
      List<ProcessHandle> before = a.processes();
      try (Fault _ = a.powerOff()) {
        assertThat(before).isNotEmpty().noneMatch(ProcessHandle::isAlive);
        assertSilent(echo);
        assertThatThrownBy(() -> connect(b, a, PORT, SILENCE_MS))
            .isInstanceOf(SocketTimeoutException.class);
        assertThatThrownBy(() -> a.run("true")).hasMessage("host a has no power");
      }
      assertThat(restarts).hasValue(1);
      assertSilent(echo);
      echo.getOutputStream().write(7);
      assertThatThrownBy(() -> echo.getInputStream().read()).hasMessageContaining("reset");
    }
  }

  @Test
  void powerOff_losesWhatWasNotForced_butSavesTheLogs() {
    a.done("sh", "-c", "echo kept >forced; sync forced .; echo last >unforced.log");

    a.powerOff().undo();

    assertThat(a.file("forced")).hasContent("kept");
    assertThat(a.run("cat", "unforced.log").output()).doesNotContain("last");
    assertThat(work.resolve("a/boot-1/unforced.log")).hasContent("last");
  }

  @Test
  void fillDisk_refusesWrites_alsoAfterABoot() {
    String[] write = {"bash", "-c", "echo text >file"};
    Fault full = a.fillDisk();
    assertThat(a.run(write).output()).contains("No space left");
    b.done(write);
    a.powerOff().undo();
    assertThat(a.run(write).output()).contains("No space left");
    full.undo();
    a.done(write);

    Fault again = a.fillDisk();
    try (Fault _ = a.powerOff()) {
      again.undo();
    }
    a.done("sh", "-c", "head -c 1M /dev/zero >large");
  }

  @Test
  void badArguments_areRefusedWithTheLimit() {
    assertThatThrownBy(() -> network.add("a")).hasMessageContaining("use a new one");
    assertThatThrownBy(() -> network.add("../d")).hasMessageContaining("can't be a host name");
    assertThatThrownBy(() -> a.losePackets(130)).hasMessageEndingWith("130; it must be 1 to 99");
    assertThatThrownBy(() -> network.partition(List.of(a), List.of(a, b)))
        .hasMessageContaining("two groups of different hosts");
    assertThat(network.faults()).isEmpty();
  }

  @Test
  void killedTest_leavesNoProcessAndNoLoopDevice() throws IOException {
    Path folder = work.resolve("killed");
    Process test =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                KilledTest.class.getName(),
                folder.toString())
            .redirectError(work.resolve("errors").toFile())
            .start();
    try {
      assertThat(test.inputReader(UTF_8).readLine())
          .as(() -> FleetLogs.tail(work.resolve("errors")))
          .isEqualTo("frozen");
      List<ProcessHandle> started = test.descendants().toList();
      assertThat(started).anyMatch(each -> each.info().command().orElse("").endsWith("sleep"));
      assertThat(loopDevices()).contains(folder.toString());

      test.toHandle().destroyForcibly();

      Waiting.awaitTrue(
          "the end of all processes and mounts",
          Duration.ofSeconds(30),
          () ->
              started.stream().allMatch(each -> each.info().command().isEmpty())
                  && !loopDevices().contains(folder.toString()));
    } finally {
      test.destroyForcibly();
    }
  }

  /** A test that is killed while it has a frozen host. */
  static final class KilledTest {
    private KilledTest() {}

    public static void main(String[] arguments) throws IOException {
      Network network = Network.create(Path.of(arguments[0]));
      Host host = network.add("host");
      host.start(host.command("sh", "-c", "touch started; exec sleep 600"));
      Waiting.awaitTrue("the program", Waiting.LIMIT, () -> Files.exists(host.file("started")));
      var _ = host.freeze();
      System.out.println("frozen");
      var _ = System.in.read();
      network.close();
    }
  }

  private static String loopDevices() {
    return Programs.done(Programs.builder(Programs.script("losetup --list --output BACK-FILE")));
  }

  private Socket startEcho(ServerSocket server) throws IOException {
    a.start(a.command("bash", "-c", ECHO));
    server.setSoTimeout(ANSWER_MS);
    Socket echo = server.accept();
    echo.setSoTimeout(ANSWER_MS);
    assertThat(echo.getInputStream().read()).isEqualTo('1');
    return echo;
  }

  private static void assertSilent(Socket socket) throws IOException {
    socket.setSoTimeout(SILENCE_MS);
    assertThatThrownBy(() -> socket.getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
    socket.setSoTimeout(ANSWER_MS);
  }

  private static Socket connect(Host from, Host to, int port, int timeoutMs) throws IOException {
    Socket socket = from.socket();
    socket.connect(new InetSocketAddress(to.address(), port), timeoutMs);
    return socket;
  }

  private static void assertArrives(Host from, Host to) throws IOException {
    try (DatagramSocket receiver = send(from, to, 1)) {
      assertThat(receives(receiver, ANSWER_MS)).as("a packet from %s to %s", from, to).isTrue();
    }
  }

  private static void assertDropped(Host from, Host to) throws IOException {
    assertThat(arrived(from, to, 1)).as("packets from %s to %s", from, to).isZero();
  }

  private static int arrived(Host from, Host to, int packets) throws IOException {
    try (DatagramSocket receiver = send(from, to, packets)) {
      int count = 0;
      while (count < packets && receives(receiver, SILENCE_MS)) {
        count++;
      }
      return count;
    }
  }

  /** Returns the receiving socket. */
  private static DatagramSocket send(Host from, Host to, int packets) throws IOException {
    DatagramSocket receiver = to.datagrams(PORT);
    receiver.setReceiveBufferSize(1 << 20);
    try (DatagramSocket sender = from.datagrams(0)) {
      for (int i = 0; i < packets; i++) {
        sender.send(new DatagramPacket(new byte[1], 1, receiver.getLocalSocketAddress()));
      }
    }
    return receiver;
  }

  private static boolean receives(DatagramSocket receiver, int timeoutMs) throws IOException {
    receiver.setSoTimeout(timeoutMs);
    try {
      receiver.receive(new DatagramPacket(new byte[1], 1));
      return true;
    } catch (SocketTimeoutException e) {
      return false;
    }
  }
}
