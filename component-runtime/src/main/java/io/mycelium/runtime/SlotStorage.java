package io.mycelium.runtime;

import java.nio.file.Path;

/**
 * Where a slot may write.
 *
 * @param scratch the folder that is created at load and deleted at unload
 * @param scratchQuotaBytes the quota of the scratch folder
 * @param data the folder that is kept until the component is purged from the node
 * @param dataQuotaBytes the quota of the data folder
 */
public record SlotStorage(Path scratch, long scratchQuotaBytes, Path data, long dataQuotaBytes) {
  /** Refuses quotas that allow nothing. */
  public SlotStorage {
    if (scratchQuotaBytes < 1 || dataQuotaBytes < 1) {
      throw new IllegalArgumentException(
          "quotas must be at least 1 byte: scratch=%d, data=%d"
              .formatted(scratchQuotaBytes, dataQuotaBytes));
    }
  }
}
