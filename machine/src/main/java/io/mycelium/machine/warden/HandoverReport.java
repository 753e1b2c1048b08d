package io.mycelium.machine.warden;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.mycelium.distribution.Deadline;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.PrivateFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of a stopping node's handover of last copies. It is a file in the node's directory, so
 * that it can be read after the node has ended, and without a warden.
 *
 * @param process the process that wrote it
 * @param progress the work that is under way; empty if there is none
 * @param warning names the last copies that remain; empty if there are none
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record HandoverReport(ProcessMark process, String progress, String warning) {
  /** The longest handover. With the rest of a stop, it fits the 45 s of installed systemd units. */
  public static final Duration LIMIT = Duration.ofSeconds(15);

  private static final Logger LOG = LoggerFactory.getLogger(HandoverReport.class);
  private static final String FILE = "handover.json";

  /** A report of this process. */
  public static HandoverReport of(String progress, String warning) {
    return new HandoverReport(ProcessMark.current(), progress, warning);
  }

  /** Stores the report; a full disk does not hinder the stop. */
  public void write(Path node) {
    try {
      PrivateFiles.write(node.resolve(FILE), this);
    } catch (WardenException e) {
      LOG.warn("the handover is reported only in this log: {}", e.getMessage());
    }
  }

  /** The report of this process in a node's directory, if it has begun a handover. */
  public static Optional<HandoverReport> read(Path node, ProcessMark process) {
    try {
      return PrivateFiles.read(node.resolve(FILE), HandoverReport.class)
          .filter(report -> process.equals(report.process()));
    } catch (WardenException e) {
      LOG.warn("the report of a handover is ignored: {}", e.getMessage());
      return Optional.empty();
    }
  }

  /** Waits for the end of a stopping node, longer if it has begun a handover; false if it runs. */
  public static boolean awaitEnd(Path node, ProcessMark process, Deadline usual) {
    return process.awaitEnd(usual.left())
        || (read(node, process).isPresent()
            && process.awaitEnd(new Deadline(usual.nanos() + LIMIT.toNanos()).left()));
  }
}
