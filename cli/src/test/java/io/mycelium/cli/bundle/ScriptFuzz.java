package io.mycelium.cli.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;

/**
 * A target for a fuzzer: a shell script that is published. It is read, or refused for its depth.
 * Each shell that it starts can be made strict, and in quotes it is only a word.
 */
public final class ScriptFuzz {
  private ScriptFuzz() {}

  /** The signature that the fuzzer looks for. */
  public static void fuzzerTestOneInput(byte[] input) {
    String script = new String(input, UTF_8);
    ShellScript.Findings quoted = ShellScript.read("echo '" + script.replace("'", "'\\''") + "'");
    if (quoted.commands().size() != 1 || !quoted.pipeLines().isEmpty()) {
      throw new AssertionError("a quoted word has commands");
    }
    for (ShellScript.Command command : commands(script)) {
      ShellCall.in(command.words()).ifPresent(ScriptFuzz::requireStrict);
    }
  }

  private static List<ShellScript.Command> commands(String script) {
    try {
      return ShellScript.read(script).commands();
    } catch (IllegalArgumentException refused) {
      if (!String.valueOf(refused.getMessage()).startsWith("its script nests")) {
        throw refused;
      }
      return List.of();
    }
  }

  private static void requireStrict(ShellCall call) {
    ShellCall strict = new ShellCall(call.strict(), call.shell());
    if (!strict.setsErrexit() || !strict.operand().equals(call.operand())) {
      throw new AssertionError("%s has become %s".formatted(call, strict));
    }
  }
}
