package io.mycelium.cli.base;

import io.mycelium.cli.output.TerminalText;
import java.io.PrintWriter;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Prints warnings for people. */
public final class Warnings {
  private Warnings() {}

  /** Prints one line for each; null stands for none. */
  public static void print(@Nullable Collection<String> warnings, PrintWriter err) {
    if (warnings != null) {
      warnings.forEach(warning -> err.println("warning: " + TerminalText.line(warning)));
      err.flush();
    }
  }
}
