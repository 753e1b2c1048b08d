package io.mycelium.testbed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One machine of a {@link Network}, with an address, a host name, processes and a disk of its own.
 * It also sees the files of the real machine, but not the disks of other hosts.
 */
public final class Host {
  /** Environment variables that would point a host at the fleet of the user who runs the test. */
  private static final List<String> OF_THE_USER =
      List.of("MYCELIUM_DATA", "MYCELIUM_CONFIG", "MYCELIUM_TOKEN", "XDG_CONFIG_HOME");

  private final Network network;
  private final String name;
  private final int number;
  private final Path folder;
  private final HostDisk disk;
  private volatile @Nullable Namespaces running;
  private volatile @Nullable HostClock clock;
  private volatile Runnable service = () -> {};
  private int boots;
  private int powerFaults;
  private int diskFaults;

  Host(Network network, String name, int number, boolean lasts) {
    this.network = network;
    this.name = name;
    this.number = number;
    this.folder = network.work().resolve(name);
    this.disk = HostDisk.create(folder, lasts);
  }

  /** The host name, which all hosts of the network resolve. */
  public String name() {
    return name;
  }

  /** The host's IPv4 address. */
  public String address() {
    return Router.address(number);
  }

  /** The root of the host's disk as its programs see it: their home and working directory. */
  public Path directory() {
    return disk.mountPoint();
  }

  /** The path by which the test reaches a file on its disk, until the host loses power. */
  public Path file(String relative) {
    return namespaces().fromOutside(directory().resolve(relative));
  }

  /** Whether the host has power. */
  public boolean isOn() {
    return running != null;
  }

  Namespaces namespaces() {
    Namespaces namespaces = running;
    if (namespaces == null) {
      throw new FleetException("host %s has no power".formatted(name));
    }
    return namespaces;
  }

  /**
   * Prepares a program to run on this host. The builder's process is a shell that passes on the
   * exit code; signals must go to {@link #processes}.
   */
  public ProcessBuilder command(String... command) {
    HostClock own = clock;
    List<String> words = own == null ? List.of(command) : own.around(command);
    ProcessBuilder builder = Programs.builder(namespaces().command(directory(), words));
    Map<String, String> environment = builder.environment();
    environment.keySet().removeAll(OF_THE_USER);
    // Hosts share the start-up cache, which takes long to make.
    environment.putIfAbsent("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
    environment.putIfAbsent("JAVA_HOME", System.getProperty("java.home"));
    environment.put("HOME", directory().toString());
    return builder;
  }

  /** Runs a program to its end. */
  public Verbs.Ended run(String... command) {
    return Programs.run(command(command));
  }

  /** Runs a program that must succeed; returns its output. */
  public String done(String... command) {
    return Programs.done(command(command));
  }

  /** Starts a program, whose output is appended to {@link #output}. */
  public Process start(ProcessBuilder command) {
    try {
      return command.redirectOutput(ProcessBuilder.Redirect.appendTo(output().toFile())).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The output of started programs. The file is not on the host's disk. */
  public Path output() {
    return folder.resolve("output.log");
  }

  /** Sets the action that restarts programs when {@link #powerOff} or {@link #kill} is undone. */
  public void onRestart(Runnable start) {
    service = start;
  }

  /** The host's processes, with the ids that they have on the real machine. */
  public List<ProcessHandle> processes() {
    Namespaces namespaces = running;
    return namespaces == null ? List.of() : namespaces.processes();
  }

  /** The process that has this id on the host. */
  Optional<ProcessHandle> process(long id) {
    return processes().stream().filter(each -> Signals.innerId(each) == id).findFirst();
  }

  /** A TCP socket of this host that is not connected yet. */
  public Socket socket() throws IOException {
    return namespaces().open(SocketChannel::open).socket();
  }

  /** A TCP socket that listens on this host. */
  public ServerSocket listen(int port) throws IOException {
    return namespaces()
        .open(() -> ServerSocketChannel.open().bind(new InetSocketAddress(address(), port)))
        .socket();
  }

  /** A UDP socket of this host. */
  public DatagramSocket datagrams(int port) throws IOException {
    return namespaces()
        .open(() -> DatagramChannel.open().bind(new InetSocketAddress(address(), port)))
        .socket();
  }

  /** Kills all the host's processes. The kernel stays up, so peers see their connections end. */
  public Fault kill() {
    Signals.kill(this::processes);
    return network.fault("kill " + name, this::restartService);
  }

  private void restartService() {
    if (isOn()) {
      service.run();
    }
  }

  /** Suspends the host's processes with SIGSTOP. Its kernel still accepts connections and data. */
  public Fault freeze() {
    return network.fault("freeze " + name, Signals.freeze(this::processes));
  }

  /**
   * Cuts the host's power: it sends no more packets, its processes end, and its disk loses unsynced
   * writes. Undoing the fault boots it with no connections and runs {@link #onRestart}.
   */
  public synchronized Fault powerOff() {
    if (isOn()) {
      network.router().disconnect(number);
      var _ = Signals.freeze(this::processes);
      saveLogs();
      disk.cutPower(namespaces());
      shutDown();
    }
    powerFaults++;
    return network.fault("power off " + name, this::endPowerFault);
  }

  private synchronized void endPowerFault() {
    if (--powerFaults == 0) {
      boot();
      service.run();
    }
  }

  /** Fills the host's disk. Space that its programs free later can be used. */
  public synchronized Fault fillDisk() {
    disk.fill(namespaces());
    diskFaults++;
    return network.fault("fill the disk of " + name, this::endDiskFault);
  }

  private synchronized void endDiskFault() {
    if (--diskFaults == 0 && isOn()) {
      disk.free(namespaces());
    }
  }

  /** Drops all packets between this host and any other. */
  public Fault isolate() {
    return network.drop("isolate " + name, "ip saddr " + address(), "ip daddr " + address());
  }

  /** Drops the packets of all TCP connections from other hosts to one of its ports. */
  public Fault blockPort(int port) {
    Network.requireRange("the port", port, 1, 65_535);
    return network.drop(
        "block port %d of %s".formatted(port, name),
        "ip daddr %s tcp dport %s".formatted(address(), port),
        "ip saddr %s tcp sport %s".formatted(address(), port));
  }

  /** Drops a share of the host's packets in both directions, chosen at random without a seed. */
  public Fault losePackets(int percent) {
    Network.requireRange("the loss in percent", percent, 1, 99);
    String chance = " numgen random mod 100 < " + percent;
    return network.drop(
        "lose %d %% of the packets of %s".formatted(percent, name),
        "ip saddr " + address() + chance,
        "ip daddr " + address() + chance);
  }

  /** Delays the host's packets in both directions, so a round trip grows by twice this time. */
  public Fault delay(Duration time) {
    Network.requireRange("the delay in milliseconds", time.toMillis(), 1, 60_000);
    return network.fault(
        "delay the packets of %s by %d ms".formatted(name, time.toMillis()),
        network.router().delay(address(), time));
  }

  /** Gives the programs that start from now on a wall clock for {@link #stepClock}. */
  public synchronized Host withOwnClock() {
    if (clock == null) {
      clock = new HostClock(folder);
      hideSharedMemory(namespaces());
    }
    return this;
  }

  /** Otherwise libfaketime shares a lock between processes, which a frozen one could hold. */
  private static void hideSharedMemory(Namespaces namespaces) {
    namespaces.run("mount -t tmpfs -o ro tmpfs /dev/shm");
  }

  /** Steps the wall clock by whole seconds, forwards or backwards. Undoing it steps back. */
  public Fault stepClock(Duration by) {
    HostClock own = clock;
    if (own == null) {
      throw new FleetException(
          "%s has the machine's clock: call withOwnClock first".formatted(name));
    }
    own.step(by);
    return network.fault(
        "step the clock of %s by %s".formatted(name, by), () -> own.step(by.negated()));
  }

  synchronized void boot() {
    Namespaces namespaces = Namespaces.create();
    try {
      // JVMs name their files in hsperfdata by process id, and the ids of hosts overlap. Interface
      // names overlap too, and wireguard-go names its sockets after them.
      namespaces.run(
          """
          echo "$1" >/proc/sys/kernel/hostname
          mount --bind "$2" /etc/hosts
          awk -F: -v OFS=: -v home="$3" '$3 == 0 { $6 = home } 1' /etc/passwd >"$4"
          mount --bind "$4" /etc/passwd
          mkdir -p /tmp/hsperfdata_root
          mount -t tmpfs -o mode=755 tmpfs /tmp/hsperfdata_root
          mkdir -p /run/wireguard
          mount -t tmpfs -o mode=755 tmpfs /run/wireguard
          """,
          name,
          network.hostsFile(),
          directory(),
          folder.resolve("passwd"));
      if (clock != null) {
        hideSharedMemory(namespaces);
      }
      disk.mount(namespaces);
      if (diskFaults == 0) {
        disk.free(namespaces);
      } else {
        disk.fill(namespaces);
      }
      network.router().connect(namespaces, number);
    } catch (RuntimeException e) {
      namespaces.close();
      throw e;
    }
    boots++;
    running = namespaces;
  }

  synchronized void shutDown() {
    Namespaces namespaces = running;
    running = null;
    if (namespaces != null) {
      namespaces.close();
    }
  }

  void awaitDiskRelease() {
    disk.awaitRelease();
  }

  /** Copies the logs from its disk to {@code boot-N} in its folder on the real machine. */
  synchronized void saveLogs() {
    if (isOn()) {
      // A file may vanish during the search; the others are still copied.
      namespaces()
          .run(
              """
              mkdir -p "$2"
              cd "$1"
              find . -name '*.log' ! -name 'CommitLog-*' -type f -exec cp --parents -t "$2" {} + || true
              """,
              directory(),
              folder.resolve("boot-" + boots));
    }
  }

  /** The tails of the host's output and of the logs of its last boot. */
  synchronized String logs() {
    saveLogs();
    List<String> parts = new ArrayList<>();
    if (Files.exists(output())) {
      parts.add("--- %s\n%s".formatted(output(), FleetLogs.tail(output())));
    }
    parts.add(FleetLogs.tails(folder.resolve("boot-" + boots), Integer.MAX_VALUE));
    return String.join("", parts);
  }

  @Override
  public String toString() {
    return name;
  }
}
