package io.mycelium.runtime.exec;

import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.AttemptSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The variables that a node would give an attempt, for a run of its command outside of any node.
 *
 * @param kept the folder for {@code inputs}, {@code state} and {@code secrets}
 * @param fresh the folder for {@code outputs} and {@code tmp}
 */
public record LocalAttempt(TaskId task, long attempt, Path kept, Path fresh) {
  /** The file of the component's settings, in the folder of the secrets. */
  public static final String SETTINGS_FILE = AttemptSettings.FILE;

  /** The {@code MYCELIUM_} variables, without those of the input and the settings. */
  public Map<String, String> variables(NodeId node, int milliCpus, long memoryBytes) {
    var claim = new AttemptSpec.Claim(milliCpus, memoryBytes, 0, "", "");
    var options = new AttemptSpec.Options(List.of(), false, false, false, "", claim, null, null);
    AttemptSpec spec =
        AttemptSpec.of(task, attempt, "", new byte[0], options).in(new AttemptFolders(fresh));
    return AttemptCommand.variables(spec, node, folders(), memoryBytes);
  }

  /** The usual variables of a process, which {@link Program#env} may replace. */
  public Map<String, String> defaults(String path, long memoryBytes) {
    return AttemptCommand.defaults(path, folders(), memoryBytes);
  }

  private ProgramFolders folders() {
    return new ProgramFolders(
        kept.resolve("component"),
        kept.resolve("inputs"),
        fresh.resolve("outputs"),
        kept.resolve("state"),
        kept.resolve("secrets"),
        fresh.resolve("tmp"));
  }
}
