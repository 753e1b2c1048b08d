package io.mycelium.actors.instance;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The files that an attempt has left in the store.
 *
 * @param outputs sorted by name
 * @param log null if the attempt logged nothing, or its log could not be stored
 */
public record AttemptFiles(List<TaskFile> outputs, @Nullable TaskFile log) {
  /** Copies the list. */
  public AttemptFiles {
    outputs = List.copyOf(outputs);
  }
}
