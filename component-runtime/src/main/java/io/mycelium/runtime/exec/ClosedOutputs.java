package io.mycelium.runtime.exec;

import io.mycelium.distribution.bundle.SandboxSpec;
import io.mycelium.runtime.AttemptSpec;

/**
 * Tells whether the end of a sandbox leaves no process that can write its outputs.
 *
 * <p>A program can pass an open file to a process outside through a Unix socket. That takes the
 * machine's network, one of its folders or devices, or the state folder, which the attempts of a
 * component share. So the state folder must have been {@linkplain StateWatch empty all along}.
 */
final class ClosedOutputs {
  private ClosedOutputs() {}

  /** Whether the state folder is the only way out of the attempt's sandbox. */
  static boolean dependOnState(ProgramSlot.Parts slot, AttemptSpec attempt) {
    SandboxSpec spec = slot.program().sandbox();
    return slot.sandbox() != null
        && !slot.program().network()
        && attempt.port() == 0
        && !attempt.resumes()
        && spec.folders().isEmpty()
        && spec.devices().isEmpty();
  }
}
