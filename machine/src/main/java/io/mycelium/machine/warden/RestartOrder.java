package io.mycelium.machine.warden;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.nio.file.Path;
import java.util.Map;

/**
 * The program that replaces a warden. A warden of another version reads this.
 *
 * @param variables added to the warden's environment
 * @param force whether to go on although the fleet does not confirm that it keeps the programs
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record RestartOrder(String launcher, Map<String, String> variables, boolean force) {
  /** The hidden command with which the next program checks the directory. */
  public static final String CHECK = "restart-check";

  /** The output of the start of a detached warden's successor. */
  public static Path log(Path root) {
    return root.resolve("restart.log");
  }
}
