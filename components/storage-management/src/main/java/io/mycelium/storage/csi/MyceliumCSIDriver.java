package io.mycelium.storage.csi;

import io.grpc.ServerServiceDefinition;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;
import io.mycelium.storage.volume.NodeVolumes;
import io.mycelium.storage.volume.WriteBarrier;
import io.mycelium.support.Fields;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The CSI driver of one slot. */
public final class MyceliumCSIDriver {
  static final String NAME = "csi.mycelium.io";

  private static final String DEFAULT_SOCKET = "/var/lib/kubelet/plugins/" + NAME + "/csi.sock";
  private static final Duration THAW_INTERVAL = Duration.ofSeconds(5);

  private final ComponentContext context;
  private final Programs programs;
  private final Attachments attachments;
  private final Pending pending = new Pending();
  private final Freezer freezer;

  /** Starts nothing and needs no privilege. */
  public MyceliumCSIDriver(ComponentContext context) {
    this.context = context;
    this.programs = new Programs(context);
    this.attachments = new Attachments(context, programs);
    this.freezer = new Freezer(context, programs, attachments, pending);
  }

  /** Freezes the file system of a volume that this driver has mounted. */
  public WriteBarrier barrier() {
    return (volume, _) -> freezer.freeze(volume);
  }

  /** Serves until the task is cancelled. Mounted volumes stay mounted. */
  public Map<String, String> serve(TaskContext task, NodeVolumes volumes, Fields input)
      throws IOException, InterruptedException {
    String socket = input.only("socket").has("socket") ? input.text("socket") : DEFAULT_SOCKET;
    Mounter mounter = new Mounter(volumes, attachments, programs);
    List<ServerServiceDefinition> services =
        List.of(
            new IdentityService(context.version().toString()).bind(context.log()),
            new ControllerService(volumes, context.members()).bind(context.log()),
            new NodeService(context.node(), mounter, pending).bind(context.log()));
    try (SocketServer _ = SocketServer.start(socket, services, context.executor())) {
      task.log("serving %s on %s".formatted(NAME, socket));
      do {
        freezer.thawAbandoned();
      } while (!task.awaitCancelled(THAW_INTERVAL));
    }
    return Map.of("socket", socket);
  }
}
