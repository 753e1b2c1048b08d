package io.mycelium.runtime.exec;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.bundle.FieldVariables;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.bundle.ProgramVariables;
import io.mycelium.runtime.AttemptSpec;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds the environment and the arguments of an attempt. Does no I/O. */
final class AttemptCommand {
  private AttemptCommand() {}

  /** The variables that the node sets, for the folders as the program sees them. */
  static Map<String, String> variables(
      AttemptSpec attempt, NodeId node, ProgramFolders seen, long memoryBytes) {
    Map<String, String> variables = new TreeMap<>();
    variables.put("MYCELIUM_INPUTS", seen.inputs().toString());
    variables.put("MYCELIUM_OUTPUTS", seen.outputs().toString());
    variables.put("MYCELIUM_STATE", seen.state().toString());
    variables.put("MYCELIUM_SECRETS", seen.secrets().toString());
    variables.put("MYCELIUM_SETTINGS", seen.secrets().resolve(AttemptSettings.FILE).toString());
    variables.put("MYCELIUM_JAVA", Sandbox.JAVA_HOME.resolve("bin/java").toString());
    variables.put("MYCELIUM_TASK", attempt.task().toString());
    variables.put("MYCELIUM_ATTEMPT", Long.toString(attempt.attempt()));
    variables.put("MYCELIUM_NODE", node.value());
    // Programs take it as their number of threads.
    variables.put(
        "MYCELIUM_CPUS",
        Integer.toString(Math.max(1, attempt.options().claim().milliCpus() / 1_000)));
    variables.put("MYCELIUM_MEMORY_BYTES", Long.toString(memoryBytes));
    return variables;
  }

  /** The command of an operation or of its health check, with the node's variables replaced. */
  static List<String> of(
      Program program,
      Program.Operation operation,
      AttemptSpec attempt,
      Map<String, String> variables)
      throws AttemptException {
    ProgramVariables rules = new ProgramVariables(program, variables::get, attempt.port());
    try {
      return rules.command(operation, attempt.isCheck());
    } catch (IllegalArgumentException notSet) {
      throw AttemptException.notStarted(String.valueOf(notSet.getMessage()));
    }
  }

  /** The usual variables of a process, which the component's {@code env} may replace. */
  static Map<String, String> defaults(String path, ProgramFolders seen, long memoryBytes) {
    String temporary = seen.temporary().toString();
    // A JVM would size its heap by the machine's memory, and ignores TMPDIR.
    String java =
        "-Xmx%dk -Djava.io.tmpdir=\"%s\"".formatted(Math.max(memoryBytes >> 11, 8192), temporary);
    if (!seen.equals(ProgramFolders.SANDBOXED)) {
      // A JVM also ignores HOME; the sandbox has a passwd of its own for that.
      java += " -Duser.home=\"%s\"".formatted(temporary);
    }
    return Map.of(
        "PATH", path,
        "LANG", "C.UTF-8",
        "HOME", temporary,
        "TMPDIR", temporary,
        // Python would hold back what it prints to a pipe, and lose it when it is stopped.
        "PYTHONUNBUFFERED", "1",
        "JAVA_TOOL_OPTIONS", java);
  }

  /** Refuses a command that names a variable which lacks a value of the input. */
  static void requireValues(Program.Operation operation, FieldVariables input)
      throws AttemptException {
    for (String used : FieldVariables.namedIn(operation.command())) {
      String fault = input.faults().get(used);
      if (fault != null && input.unusable().contains(used)) {
        throw AttemptException.notStarted(fault);
      }
    }
  }
}
