package io.mycelium.cli.output;

/** The exit codes of commands; wrong usage is 2, which picocli returns by itself. */
public final class ExitCodes {
  /** The command succeeded. */
  public static final int DONE = 0;

  /** The command was refused or failed. */
  public static final int FAILED = 1;

  private ExitCodes() {}

  /** The code of a command that has printed its outcome. */
  public static int of(boolean succeeded) {
    return succeeded ? DONE : FAILED;
  }
}
