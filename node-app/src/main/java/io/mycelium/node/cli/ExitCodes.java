package io.mycelium.node.cli;

/** The exit codes of commands; wrong usage is 2, which picocli returns by itself. */
final class ExitCodes {
  /** The command succeeded. */
  static final int DONE = 0;

  /** The command was refused or failed. */
  static final int FAILED = 1;

  private ExitCodes() {}
}
