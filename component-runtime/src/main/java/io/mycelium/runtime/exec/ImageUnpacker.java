package io.mycelium.runtime.exec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.TaskId;
import io.mycelium.distribution.bundle.Unpacked;
import io.mycelium.runtime.AttemptFolders;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.LoadException;
import io.mycelium.runtime.SlotRefusedException;
import io.mycelium.runtime.TaskOutcome;
import java.io.IOException;

/** The loaded program that an image names for its layers. It runs in the sandbox like any other. */
public final class ImageUnpacker {
  private static final TaskId TASK = new TaskId("unpack");
  private static final String OPERATION = "unpack";
  private static final int BAD_IMAGE = 1;
  private final ProgramSlot slot;

  ImageUnpacker(ProgramSlot slot) {
    this.slot = slot;
  }

  /** Its name and version. */
  public String release() {
    return slot.request().component() + " " + slot.request().version();
  }

  /** Turns the entries of an image among the inputs into a tree as the outputs. Blocks. */
  public void unpack(AttemptFolders folders, Unpacked size) throws IOException {
    byte[] input =
        ("{\"bytes\":" + size.bytes() + ",\"paths\":" + size.paths() + "}").getBytes(UTF_8);
    // As a check, it needs neither the journal nor a place among the running programs.
    ProgramAttempt running =
        slot.run(AttemptSpec.of(TASK, 1, OPERATION, input).check(OPERATION, folders));
    switch (running.outcome().join()) {
      case TaskOutcome.Succeeded _ -> {}
      case TaskOutcome.Failed(String reason) -> {
        String text = "%s failed: %s".formatted(release(), reason);
        if (running.hasExitedWith(BAD_IMAGE)) {
          throw new IOException(text);
        }
        // A kill or a full disk says nothing about the image.
        throw new LoadException(LoadException.Reason.STORAGE_FAILED, text, true);
      }
      case TaskOutcome.Cancelled _ -> throw SlotRefusedException.unloads(slot.name());
    }
  }
}
