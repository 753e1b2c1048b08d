package io.mycelium.runtime.process.host;

import io.mycelium.runtime.BoundedLog;
import io.mycelium.runtime.LineBudget;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.LoadRequest;
import io.mycelium.runtime.LoadedSlot;
import io.mycelium.runtime.NodeFacilities;
import io.mycelium.runtime.RuntimeLimits;
import io.mycelium.runtime.Tier;
import io.mycelium.runtime.confinement.Confinement;
import io.mycelium.runtime.confinement.LeaseFiles;
import io.mycelium.runtime.confinement.NodeLease;
import io.mycelium.runtime.confinement.ProcessLimits;
import io.mycelium.runtime.confinement.ProcessTree;
import io.mycelium.runtime.mask.ReadSecrets;
import io.mycelium.runtime.services.ServiceEndpoint;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Loads each component in a JVM of its own. */
public final class ProcessTier implements Tier {
  /**
   * The settings and collaborators of the tier.
   *
   * @param folder the folder for the sockets and working folders of children
   * @param owner stands for the node in the marks of its processes; no other node here has it
   * @param limits the limits of processes
   * @param runtime the time limits of components
   * @param services where components offer and call services, those in children too
   * @param calls runs the calls of children, each on its own virtual thread
   * @param confinement limits processes through the operating system, where it can
   * @param nanos a monotonic clock
   * @param marks supplies an unguessable text for each child
   */
  public record Settings(
      Path folder,
      String owner,
      ProcessLimits limits,
      RuntimeLimits runtime,
      ServiceEndpoint services,
      Executor calls,
      Confinement confinement,
      LongSupplier nanos,
      Supplier<String> marks) {}

  /** A JVM needs memory besides its heap: as much again, plus this for its code and classes. */
  private static final long BESIDE_HEAP_BYTES = 192L << 20;

  /** The resident memory of a JVM with an idle component; 71 to 77 MB were measured. */
  private static final long LEAST_BYTES = 72L << 20;

  private final Settings settings;

  /** Creates the tier. */
  public ProcessTier(Settings settings) {
    this.settings = settings;
  }

  /**
   * Kills the slot processes that survived an earlier process of this node, except those of
   * continuing attempts and supervised programs. Completes with the ids of any that are left.
   */
  public CompletableFuture<List<Long>> endLeftovers(List<SupervisedFolder> supervised) {
    List<String> kept =
        new ArrayList<>(new LeaseFiles(settings.folder()).keptMarks(settings.nanos().getAsLong()));
    if (kept.isEmpty()) {
      settings
          .confinement()
          .endLeftovers(
              settings.owner() + "-",
              supervised.stream().map(each -> each.record().marks().group()).toList());
    }
    supervised.forEach(each -> kept.add(each.record().marks().mark()));
    return ProcessTree.of(settings.owner() + ":")
        .sparing(kept)
        .end(Optional.empty(), settings.limits().kill());
  }

  /** A human-readable description of the processes' confinement. */
  public String describe() {
    return settings.confinement().describe();
  }

  @Override
  public LoadedSlot load(LoadRequest request) throws InterruptedException {
    String name = request.slotName();
    request.checkServices(settings.services());
    long heap = settings.limits().heapBytes(name, request.memoryBytes());
    ProcessSlot slot = start(request, heap);
    boolean loaded = false;
    try {
      slot.awaitLoaded();
      loaded = true;
      return slot;
    } finally {
      if (!loaded) {
        slot.giveUp();
      }
    }
  }

  @Override
  public long leastBytes() {
    return LEAST_BYTES;
  }

  private ProcessSlot start(LoadRequest request, long heap) {
    String name = request.slotName();
    long pid = ProcessHandle.current().pid();
    String mark =
        NodeLease.slotMark(settings.owner(), pid, request.component(), request.generation())
            + settings.marks().get();
    LineBudget budget = new LineBudget(settings.nanos());
    NodeFacilities.LogSink log = new BoundedLog(request.facilities().log(), budget);
    ChildSocket socket = null;
    try {
      Path folder = settings.folder().resolve(request.component() + "-" + request.generation());
      Files.createDirectories(ChildCommand.temporary(folder));
      socket =
          ChildSocket.open(settings.folder(), Integer.toHexString(mark.hashCode()) + ".socket");
      ChildProcess process =
          ChildProcess.start(
              ChildCommand.of(heap, settings.limits().files(), socket.path(), folder),
              folder,
              mark,
              settings.limits().kill(),
              ReadSecrets.of(request.facilities())::mask,
              line -> log.line(NodeFacilities.Level.INFO, "(printed) " + line));
      Confinement.Held held = hold(request, process, heap);
      ProcessSlot slot =
          new ProcessSlot(
              new ProcessSlot.Parts(request, settings, process, held, log, mark, folder));
      slot.serve(socket);
      return slot;
    } catch (IOException e) {
      if (socket != null) {
        socket.close();
      }
      throw new LoadException(
          LoadException.Reason.PROCESS_FAILED, name + ": its process can't be started: " + e);
    }
  }

  private Confinement.Held hold(LoadRequest request, ChildProcess process, long heap)
      throws IOException {
    // Several nodes may share a machine, and the group above their slots.
    String group =
        "%s-%s-%d".formatted(settings.owner(), request.component(), request.generation());
    try {
      return settings
          .confinement()
          .hold(
              group,
              process.pid(),
              new Confinement.Limits(2 * heap + BESIDE_HEAP_BYTES, settings.limits().pids()));
    } catch (IllegalStateException e) {
      process.kill();
      throw new IOException(e);
    }
  }

  /** How long a load may take at most. */
  static Duration loadLimit(Settings settings) {
    return settings
        .limits()
        .start()
        .plus(settings.runtime().start())
        .plus(settings.runtime().interrupted().multipliedBy(2));
  }
}
