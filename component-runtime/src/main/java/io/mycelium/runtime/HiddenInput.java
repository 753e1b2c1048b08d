package io.mycelium.runtime;

/** An input of a program's attempt that its task does not name, and only its node can tell. */
public enum HiddenInput {
  /** The whole machine and its network, since the program ran without the sandbox. */
  MACHINE,
  /** The state folder, which had content at some time during the attempt. */
  STATE
}
