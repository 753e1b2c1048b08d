package io.mycelium.runtime.confinement;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits memory, the number of processes and the CPU share with control groups of version 2: one
 * group for each slot and one for the programs of a component, beside the node's own. The parent
 * group must be delegated to the node's user, as systemd's {@code Delegate=yes} does. A missing
 * controller limits nothing; a group's processes are killed together on every system.
 */
public final class CgroupConfinement implements Confinement {
  private static final List<String> CONTROLLERS = List.of("memory", "pids", "cpu");
  private static final String PREFIX = "mycelium-";

  /** The group into which the node moves when its unit has no {@code DelegateSubgroup=}. */
  private static final String OF_NODES = "node";

  /** The CPU weight of a slot under contention; a node has 100. */
  private static final int CPU_WEIGHT = 50;

  /** Killed processes need a moment until their group can be removed. */
  private static final Duration AGAIN = Duration.ofMillis(5);

  private static final int MAX_REMOVALS = 2_000;

  /** The mount points of version 2: alone, or beside version 1. */
  private static final List<Path> MOUNTS =
      List.of(Path.of("/sys/fs/cgroup"), Path.of("/sys/fs/cgroup/unified"));

  /**
   * Held while a group is created or removed, since a parent group is removed with its last child.
   */
  private static final Object TREE = new Object();

  /**
   * The settings of a group that contains other groups.
   *
   * @param above the parent of the group
   * @param together the limits of all its children together
   */
  private record Part(CgroupConfinement above, Limits together) {}

  private final ControlGroup group;
  private final List<String> controllers;
  private final @Nullable Part part;

  private CgroupConfinement(ControlGroup group, List<String> controllers, @Nullable Part part) {
    this.group = group;
    this.controllers = controllers;
    this.part = part;
  }

  /** The confinement by this process's control groups, or none with the reason. */
  public static Confinement ofThisProcess() {
    Path self = Path.of("/proc/self/cgroup");
    try {
      return Files.exists(self)
          ? of(mount(), Files.readString(self))
          : Confinement.none("not enforced by the operating system, which has no control groups");
    } catch (IOException e) {
      return Confinement.none("not enforced by the operating system: " + e);
    }
  }

  /** The mount point of control groups on this machine; the usual one if none is found. */
  static Path mount() {
    return MOUNTS.stream().filter(CgroupConfinement::isMount).findFirst().orElse(MOUNTS.getFirst());
  }

  private static boolean isMount(Path folder) {
    return Files.exists(folder.resolve("cgroup.controllers"));
  }

  /**
   * The confinement by the control groups below a mount point.
   *
   * @param mount the mount point
   * @param membership the text of {@code /proc/self/cgroup}
   */
  static Confinement of(Path mount, String membership) {
    if (!isMount(mount)) {
      return Confinement.none(
          "not enforced by the operating system: %s is not a cgroup v2 file system"
              .formatted(mount));
    }
    String name =
        membership
            .lines()
            .filter(line -> line.startsWith("0::/"))
            .map(line -> line.substring("0::/".length()))
            .findFirst()
            .orElse("");
    ControlGroup own = new ControlGroup(mount.resolve(name));
    // Groups are only created in a delegated unit, so a group that is no unit lies inside one.
    boolean inside = name.isEmpty() || own.isUnit();
    ControlGroup group = inside ? own : own.parent();
    try {
      if (own.isUnit()) {
        Delegation.require(own, "systemctl");
      }
      List<String> offered = group.offered();
      List<String> controllers = CONTROLLERS.stream().filter(offered::contains).toList();
      if (inside && !controllers.isEmpty() && !group.isRootOfMachine()) {
        group.moveProcessesTo(group.child(OF_NODES));
      }
      group.enable(controllers);
      // Other nodes of the machine probe the same group.
      ControlGroup probe = group.child(PREFIX + "probe-" + ProcessHandle.current().pid());
      probe.create();
      probe.delete();
      return new CgroupConfinement(group, controllers, null);
    } catch (IOException e) {
      return Confinement.none(
          "not enforced by the operating system: the group %s is not delegated to this node (%s)"
              .formatted(group.path(), e));
    }
  }

  @Override
  public Held hold(String name, long pid, Limits limits) {
    ControlGroup own = group.child(PREFIX + name);
    Group held = new Group(own);
    try {
      synchronized (TREE) {
        open();
        make(own, limits);
        own.take(pid);
      }
    } catch (IOException e) {
      held.close();
      throw new IllegalStateException(
          "process %d can't be added to the control group %s".formatted(pid, own.path()), e);
    }
    return held;
  }

  @Override
  public Held find(String name) {
    return new Group(group.child(PREFIX + name));
  }

  @Override
  public Confinement within(String name, Limits together) {
    return new CgroupConfinement(group.child(PREFIX + name), controllers, new Part(this, together));
  }

  /** Creates a parent group, which exists only while it has children. */
  private void open() throws IOException {
    if (part != null) {
      part.above().open();
      make(group, part.together());
      group.enable(controllers);
    }
  }

  private void make(ControlGroup own, Limits limits) throws IOException {
    own.create();
    for (String each : controllers) {
      switch (each) {
        case "memory" -> {
          own.write("memory.max", Long.toString(limits.memoryBytes()));
          // Otherwise memory above the limit is swapped and slows everything. Not every kernel
          // swaps.
          if (own.has("memory.swap.max")) {
            own.write("memory.swap.max", "0");
          }
        }
        case "pids" -> own.write("pids.max", Integer.toString(limits.pids()));
        default -> own.write("cpu.weight", Integer.toString(CPU_WEIGHT));
      }
    }
  }

  @Override
  public void endLeftovers(String names, List<String> spared) {
    try {
      for (ControlGroup each : group.children(PREFIX + names)) {
        if (spared.stream().noneMatch(name -> each.path().endsWith(PREFIX + name))) {
          new Group(each).close();
        }
      }
    } catch (IOException unreadable) {
      // Marked processes are killed anyway, and the node can do without the remaining cleanup.
      return;
    }
  }

  private void remove(ControlGroup own, int attempts) {
    try {
      synchronized (TREE) {
        own.delete();
        if (part != null && group.children(PREFIX).isEmpty()) {
          group.deleteIfEmpty();
        }
      }
    } catch (IOException stillInUse) {
      if (attempts > 1) {
        CompletableFuture.delayedExecutor(AGAIN.toMillis(), TimeUnit.MILLISECONDS)
            .execute(() -> remove(own, attempts - 1));
      }
    }
  }

  @Override
  public boolean hasLimits() {
    return !controllers.isEmpty();
  }

  @Override
  public String describe() {
    return controllers.isEmpty()
        ? ("killed as a group by control groups below %s, which enforce no limits:"
                + " they have none of %s")
            .formatted(group.path(), CONTROLLERS)
        : "limited (%s) by control groups below %s"
            .formatted(String.join(", ", controllers), group.path());
  }

  private final class Group implements Held {
    private final ControlGroup own;
    private volatile @Nullable Shortage beforeClose;

    Group(ControlGroup own) {
      this.own = own;
    }

    @Override
    public Optional<Shortage> shortage() {
      return own.shortage().or(() -> Optional.ofNullable(beforeClose));
    }

    @Override
    public Counts counts() {
      return own.counts();
    }

    @Override
    public void kill() {
      own.kill();
    }

    @Override
    public void close() {
      beforeClose = shortage().orElse(null);
      // Once only: another start of the node may use the name again.
      own.kill();
      remove(own, MAX_REMOVALS);
    }
  }
}
