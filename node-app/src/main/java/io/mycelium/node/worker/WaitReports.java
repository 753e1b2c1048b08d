package io.mycelium.node.worker;

import io.mycelium.distribution.Deadline;
import io.mycelium.machine.warden.ControlLine;
import io.mycelium.machine.warden.NodeChannel;
import io.mycelium.machine.warden.StartWait;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the log, the commands on this machine and the warden why a worker has no link. */
final class WaitReports {
  private static final Logger LOG = LoggerFactory.getLogger(WaitReports.class);

  /** A shorter wait is normal after a restart, and is not shown as the node's problem. */
  private static final Duration PATIENCE = Duration.ofSeconds(25);

  private final Path folder;
  private final NodeChannel warden;
  private final WorkerLink link;
  private final Deadline patience = Deadline.after(PATIENCE);
  private volatile boolean showsWait;
  private String said = "";
  private String reported = "";

  WaitReports(Path folder, NodeChannel warden, WorkerLink link) {
    this.folder = folder;
    this.warden = warden;
    this.link = link;
  }

  void connected() {
    said = "";
    // In a container, the next process may get the same id.
    showsWait = showsWait && !showWait("");
  }

  /** A member has answered, but makes the worker wait. */
  void contested(String reason) {
    if (!showsWait && link.uplink().incarnation() == 0) {
      showsWait = showWait(reason);
    }
    say(reason);
  }

  private boolean showWait(String reason) {
    return new StartWait(ProcessHandle.current().pid(), reason).write(folder);
  }

  void say(String reason) {
    String text = "the worker has no link to the fleet: " + reason;
    // A reason may hold times, which differ in each round.
    String gist = text.replaceAll("[0-9]", "");
    if (!gist.equals(said)) {
      said = gist;
      LOG.warn("{}", text);
    }
    if (link.uplink().incarnation() == 0
        && !link.calls().isOffline()
        && patience.isOver()
        && !gist.equals(reported)) {
      reported = gist;
      warden.report(new ControlLine.Refused(text));
    }
  }
}
