package io.mycelium.cli.base;

import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.ProgressLines;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The help flags, streams and usage errors of a command. */
@Command(mixinStandardHelpOptions = true)
public abstract class BaseCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec own;

  /** Runs the command, and returns its exit code. One that only has subcommands asks for one. */
  @Override
  public Integer call() throws Exception {
    throw usage("missing command");
  }

  /** The command as picocli runs it. */
  public final CommandLine line() {
    return own.commandLine();
  }

  /** The whole command's specification, also if this object is only its mixin. */
  public final CommandSpec spec() {
    return line().getCommandSpec();
  }

  /** Standard output. */
  public final PrintWriter out() {
    return line().getOut();
  }

  /** Standard error. */
  public final PrintWriter err() {
    return line().getErr();
  }

  /** Prints a result, and returns the exit code of success. */
  public final int print(String text) {
    out().println(text);
    out().flush();
    return ExitCodes.DONE;
  }

  /** Prints a line to standard error. */
  public final void note(String text) {
    err().println(text);
    err().flush();
  }

  /** Does long work, and prints its status after the prefix once a second. */
  public final <T> T withProgress(String prefix, Function<Consumer<String>, T> work) {
    return ProgressLines.during(err(), prefix, work);
  }

  /** The error for wrong arguments, which ends the command with the exit code 2. */
  public final ParameterException usage(String message) {
    return new ParameterException(line(), message);
  }

  /** The value; an illegal argument becomes a usage error. */
  public final <T> T checked(Supplier<T> value) {
    try {
      return value.get();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(line(), String.valueOf(e.getMessage()), e);
    }
  }
}
