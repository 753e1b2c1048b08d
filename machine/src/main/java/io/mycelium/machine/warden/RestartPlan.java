package io.mycelium.machine.warden;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.List;

/**
 * A warden's description of a restart, which the command of another version reads.
 *
 * @param home the warden's installation
 * @param bootCommand the launcher of the unit's main process; empty without one
 * @param versions those of the warden and of the nodes that its own know
 * @param kept the number of programs that go on
 * @param repeated the tasks that start again
 * @param silent the ready nodes that have not answered
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record RestartPlan(
    Mode mode,
    String home,
    String bootCommand,
    List<String> versions,
    int kept,
    TaskNames repeated,
    List<String> silent) {
  /** The way in which the warden was started. */
  public enum Mode {
    /** By {@code --detach}, so nothing waits for its end. */
    DETACHED,
    /** By the launcher as a unit's main process, which starts the next one. */
    SUPERVISED,
    /** As process 1 or its child, as in a container. */
    BY_INIT,
    /** In a terminal, or by another program that waits for its end. */
    FOREGROUND
  }
}
