package io.mycelium.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.cli.output.ExitCodes;
import io.mycelium.cli.output.StandardOutput;
import io.mycelium.cli.output.TerminalText;
import io.mycelium.cli.output.TerminalWriter;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import picocli.CommandLine;

/** Runs a command line on the arguments and the standard streams of this process. */
public final class ProcessConsole {
  /** The character that the JVM puts in place of bytes that it can't decode. */
  static final char UNDECODED = 0xfffd;

  /** Options with which a command prints until it is interrupted. */
  private static final Set<String> ENDLESS = Set.of("--follow", "--watch");

  private static final int USAGE = 2;

  private ProcessConsole() {}

  /** Executes the arguments and returns the exit code. */
  public static int execute(CommandLine line, String... arguments) {
    PrintWriter out =
        new StandardOutput(
            new FileOutputStream(FileDescriptor.out),
            charset("stdout.encoding"),
            OutputPipe::isTerminal);
    PrintWriter err =
        new PrintWriter(
            new TerminalWriter(
                new FileOutputStream(FileDescriptor.err), charset("stderr.encoding")),
            true);
    for (String argument : arguments) {
      if (argument.indexOf(UNDECODED) >= 0) {
        err.println(
            ("mycelium: the argument '%s' is not valid UTF-8; set LC_ALL to the installed locale"
                    + " that it was typed in, or pass the bytes with --input @FILE")
                .formatted(TerminalText.line(argument)));
        return USAGE;
      }
    }
    // Colours would be escaped like any other control sequence.
    line.setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
    CommandLine.IExecutionStrategy command = line.getExecutionStrategy();
    line.setExecutionStrategy(
        parsed -> {
          if (isEndless(parsed)) {
            Thread.ofPlatform().daemon().name("output-pipe").start(ProcessConsole::exitOnClose);
          }
          return command.execute(parsed);
        });
    int code = line.setOut(out).setErr(err).execute(arguments);
    err.flush();
    if (out.checkError() && code == ExitCodes.DONE && !OutputPipe.awaitClosed(Duration.ZERO)) {
      err.println("mycelium: the output could not be written; is the disk full?");
      return ExitCodes.FAILED;
    }
    return code;
  }

  private static boolean isEndless(CommandLine.ParseResult parsed) {
    if (parsed.hasSubcommand()) {
      return isEndless(parsed.subcommand());
    }
    String name = parsed.commandSpec().name();
    return name.equals("dev")
        || parsed.matchedOptions().stream()
            .anyMatch(
                option -> option.type() == boolean.class && ENDLESS.contains(option.longestName()));
  }

  private static void exitOnClose() {
    while (true) {
      if (OutputPipe.awaitClosed(Duration.ofHours(1))) {
        System.exit(ExitCodes.DONE);
      }
    }
  }

  private static Charset charset(String property) {
    Charset charset = Charset.forName(System.getProperty(property, "UTF-8"), UTF_8);
    return charset.equals(StandardCharsets.US_ASCII) ? UTF_8 : charset;
  }
}
