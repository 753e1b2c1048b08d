package io.mycelium.testbed.support;

import io.mycelium.cli.RootCommand;
import java.io.PrintWriter;
import java.util.spi.ToolProvider;

/** Runs the commands of {@code Verbs} in the JVM of the tests, which saves a second for each. */
public final class InProcessCommands implements ToolProvider {
  @Override
  public String name() {
    return "mycelium";
  }

  @Override
  public int run(PrintWriter out, PrintWriter err, String... arguments) {
    return RootCommand.commandLineFor(arguments).setOut(out).setErr(err).execute(arguments);
  }
}
