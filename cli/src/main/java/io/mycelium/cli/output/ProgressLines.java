package io.mycelium.cli.output;

import io.mycelium.fleet.operator.Ticker;
import java.io.PrintWriter;
import java.util.function.Consumer;
import java.util.function.Function;

/** Prints the progress of long work. Without a terminal, a line is printed only when it changes. */
public final class ProgressLines implements Consumer<String> {
  private final PrintWriter err;
  private final String prefix;
  private String last = "";

  /** Lines that each begin with the prefix. */
  public ProgressLines(PrintWriter err, String prefix) {
    this.err = err;
    this.prefix = prefix;
  }

  /**
   * Does long work, and prints its status after the prefix once a second. Each status also checks
   * the {@link HeapGarbage}.
   */
  public static <T> T during(PrintWriter err, String prefix, Function<Consumer<String>, T> work) {
    HeapGarbage heap = HeapGarbage.ofProcess();
    return Ticker.during(
        status -> work.apply(status.andThen(_ -> heap.check())), new ProgressLines(err, prefix));
  }

  @Override
  public synchronized void accept(String text) {
    if (!text.equals(last) || (!text.isEmpty() && TerminalText.console().isPresent())) {
      last = text;
      err.println(prefix + text);
      err.flush();
    }
  }
}
