package io.mycelium.vm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.Processes;
import io.mycelium.api.Registration;
import io.mycelium.api.json.Json;
import io.mycelium.support.Deadline;
import io.mycelium.support.QmpClient;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * One QEMU process. Its processors run unless it is <em>paused</em>, which users see, or
 * <em>held</em> for an epoch or a handover, which they don't. It begins held.
 */
final class Guest implements QmpClient.Listener {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String DEVICES = "devices";
  private static final int MAX_LOG_CHARACTERS = 500;

  /** What the slot that adopts the process needs to know. */
  record Identity(String name, Path folder, boolean paused) {
    static Optional<Identity> of(byte[] state) {
      Map<String, @Nullable Object> fields = Json.object(state);
      return fields.get("name") instanceof String name
              && fields.get("folder") instanceof String folder
          ? Optional.of(
              new Identity(name, Path.of(folder), Boolean.TRUE.equals(fields.get("paused"))))
          : Optional.empty();
    }

    byte[] bytes() {
      return Json.bytes(Map.of("name", name, "folder", folder.toString(), "paused", paused));
    }

    String id() {
      return folder.getFileName().toString();
    }
  }

  private final ComponentContext context;
  private final Processes.Child child;
  private final Identity identity;
  private final QmpClient qmp;
  private final ServerSocketChannel devices;
  private final BlockingQueue<Boolean> migrations = new LinkedBlockingQueue<>();
  private final CountDownLatch disconnected = new CountDownLatch(1);
  private volatile boolean paused;
  private volatile boolean held = true;
  private volatile boolean poweredOff;

  /** Valid until the guest runs again; QEMU refuses to save a guest twice in a row. */
  private volatile byte @Nullable [] deviceState;

  private Guest(
      ComponentContext context, Processes.Child child, Identity identity, SocketChannel channel)
      throws IOException {
    this.context = context;
    this.child = child;
    this.identity = identity;
    this.paused = identity.paused();
    this.qmp = new QmpClient(channel, LIMIT, MachineException::new);
    Files.deleteIfExists(identity.folder().resolve(DEVICES));
    this.devices =
        ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(socket(identity, DEVICES));
  }

  /** Connects to a new or adopted process and holds it; kills it if that fails. */
  static Guest connect(ComponentContext context, Processes.Child child, Identity identity)
      throws IOException, InterruptedException {
    boolean connected = false;
    try {
      child.keep(identity.bytes());
      Guest guest = new Guest(context, child, identity, awaitSocket(child, identity));
      context.executor().execute(() -> guest.qmp.read(guest));
      guest.negotiate();
      connected = true;
      return guest;
    } finally {
      if (!connected) {
        child.stop(Duration.ZERO);
      }
    }
  }

  private static UnixDomainSocketAddress socket(Identity identity, String name) {
    return UnixDomainSocketAddress.of(identity.folder().resolve(name));
  }

  private static SocketChannel awaitSocket(Processes.Child child, Identity identity)
      throws InterruptedException {
    CompletableFuture<Integer> exit = child.exit().toCompletableFuture();
    for (Deadline limit = Deadline.after(LIMIT); ; Deadline.pause(Duration.ofMillis(10))) {
      try {
        return SocketChannel.open(socket(identity, MachineFolders.QMP));
      } catch (IOException e) {
        if (exit.isDone()) {
          throw new MachineException(ending(child, identity));
        }
        if (limit.isOver()) {
          throw new MachineException(
              "QEMU's socket in %s did not open within %d s: %s"
                  .formatted(identity.folder(), LIMIT.toSeconds(), e));
        }
      }
    }
  }

  private void negotiate() throws InterruptedException {
    try {
      qmp.execute("qmp_capabilities");
      qmp.execute("migrate_cancel");
      qmp.execute("stop");
      // With x-ignore-shared, a migration carries the devices but not the shared memory.
      var capabilities =
          List.of(
              Map.of("capability", "x-ignore-shared", "state", true),
              Map.of("capability", "events", "state", true));
      qmp.execute("migrate-set-capabilities", Map.of("capabilities", capabilities));
      qmp.execute("migrate-set-parameters", Map.of("max-bandwidth", 1L << 40));
    } catch (MachineException e) {
      qmp.close(MachineException.textOf(e));
      throw new MachineException(failure());
    }
  }

  @Override
  public void event(String name, Map<?, ?> data) {
    switch (name) {
      case "STOP" -> paused = paused || !held;
      case "RESUME" -> deviceState = null;
      case "SHUTDOWN" -> poweredOff = Boolean.TRUE.equals(data.get("guest"));
      case "MIGRATION" -> {
        if (List.of("completed", "failed", "cancelled")
            .contains(String.valueOf(data.get("status")))) {
          migrations.add("completed".equals(data.get("status")));
        }
      }
      default -> {}
    }
  }

  @Override
  public void closed() {
    migrations.add(false);
    disconnected.countDown();
    try {
      devices.close();
    } catch (IOException e) {
      context.log().error("the socket for device state can't be closed", e);
    }
  }

  Identity identity() {
    return identity;
  }

  long pid() {
    return child.pid();
  }

  boolean isPaused() {
    return paused;
  }

  boolean hasPoweredOff() {
    return poweredOff;
  }

  /** Whether the connection has ended, or does so within this time. */
  boolean awaitEnd(Duration atMost) throws InterruptedException {
    return disconnected.await(atMost.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Why the connection has ended. */
  String failure() throws InterruptedException {
    String reason = qmp.whyClosed().orElse(QmpClient.ENDED);
    return reason.equals(QmpClient.ENDED) ? ending(child, identity) : reason;
  }

  private static String ending(Processes.Child child, Identity identity)
      throws InterruptedException {
    try {
      int code = child.exit().toCompletableFuture().get(5, TimeUnit.SECONDS);
      String log =
          new String(Files.readAllBytes(identity.folder().resolve(MachineFolders.QEMU_LOG)), UTF_8)
              .strip();
      return "QEMU ended with code %d%s%s"
          .formatted(
              code,
              log.isEmpty() ? "" : ": ",
              log.substring(Math.max(0, log.length() - MAX_LOG_CHARACTERS)));
    } catch (ExecutionException | TimeoutException | IOException e) {
      return "QEMU closed its QMP connection";
    }
  }

  /** The versioned type behind the alias, with which other versions of QEMU can resume it. */
  String machineType() throws InterruptedException {
    Object type = qmp.execute("qom-get", Map.of("path", "/machine", "property", "type"));
    return type.toString().replaceFirst("-machine$", "");
  }

  synchronized void hold() throws InterruptedException {
    held = true;
    qmp.execute("stop");
  }

  synchronized void release() throws InterruptedException {
    held = false;
    if (!paused) {
      qmp.execute("cont");
    }
  }

  synchronized void setPaused(boolean wanted) throws InterruptedException {
    paused = wanted;
    child.keep(new Identity(identity.name(), identity.folder(), wanted).bytes());
    if (!held) {
      qmp.execute(wanted ? "stop" : "cont");
    }
  }

  void pressPowerButton() throws InterruptedException {
    qmp.execute("system_powerdown");
  }

  /** Whether the port could be bound. The address is a setting, never a specification's text. */
  boolean forward(String address, MachineSpec.Port port) throws InterruptedException {
    String command =
        "hostfwd_add net %s:%s:%d-:%d"
            .formatted(port.protocol(), address, port.host(), port.guest());
    return qmp.execute("human-monitor-command", Map.of("command-line", command)).equals("");
  }

  /** Those of the ports that QEMU does not forward yet. */
  List<MachineSpec.Port> missing(List<MachineSpec.Port> ports) throws InterruptedException {
    String table =
        qmp.execute("human-monitor-command", Map.of("command-line", "info usernet")).toString();
    return ports.stream()
        .filter(
            port ->
                !table.matches(
                    "(?si).*%s\\[HOST_FORWARD] +\\d+ +\\S+ +%d .*"
                        .formatted(port.protocol(), port.host())))
        .toList();
  }

  /** The state of a held guest outside its memory: a byte that says paused, then QEMU's stream. */
  synchronized byte[] save() throws InterruptedException {
    byte[] stream = deviceState;
    if (stream == null) {
      stream = saveDevices();
      deviceState = stream;
    }
    byte[] state = new byte[1 + stream.length];
    state[0] = (byte) (paused ? 1 : 0);
    System.arraycopy(stream, 0, state, 1, stream.length);
    return state;
  }

  private byte[] saveDevices() throws InterruptedException {
    if (paused
        && qmp.execute("query-status") instanceof Map<?, ?> status
        && "postmigrate".equals(status.get("status"))) {
      // An earlier slot has saved it, and only running it ends that state.
      qmp.execute("cont");
      qmp.execute("stop");
    }
    migrations.clear();
    qmp.execute("migrate", Map.of("uri", "unix:" + DEVICES));
    try (Registration _ = watchdog();
        SocketChannel channel = devices.accept()) {
      byte[] stream = Channels.newInputStream(channel).readAllBytes();
      requireMigrated();
      return stream;
    } catch (IOException e) {
      throw new MachineException("QEMU's device state can't be read: " + e);
    }
  }

  /** Gives a guest that waits for it the state that {@link #save} returned. */
  synchronized void load(byte[] state) throws InterruptedException {
    migrations.clear();
    qmp.execute("migrate-incoming", Map.of("uri", "unix:incoming"));
    try (Registration _ = watchdog();
        SocketChannel channel = SocketChannel.open(socket(identity, "incoming"))) {
      Channels.newOutputStream(channel).write(state, 1, state.length - 1);
      channel.shutdownOutput();
      requireMigrated();
    } catch (IOException e) {
      throw new MachineException("QEMU did not take the device state: " + failure());
    }
    setPaused(state[0] == 1);
  }

  private void requireMigrated() throws InterruptedException {
    if (!migrations.take()) {
      throw new MachineException("the transfer of the device state failed: " + failure());
    }
  }

  private Registration watchdog() {
    return context
        .timers()
        .after(
            LIMIT,
            () ->
                kill(
                    "QEMU did not transfer its device state within %d s"
                        .formatted(LIMIT.toSeconds())));
  }

  /** Kills the process, and returns when it is gone. */
  void kill(String reason) {
    qmp.close(reason);
    try {
      child.stop(Duration.ZERO);
      var _ = child.exit().toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      context.log().error("QEMU of %s does not end".formatted(identity.name()), e);
    }
  }

  /** Leaves the process running for the next slot. */
  void disconnect() {
    qmp.close("the component was unloaded");
  }
}
