package io.mycelium.audit.proof;

import io.mycelium.persistence.StoredRow;

/** Changes stored events behind the program's back. */
interface Tampering {
  /** Removes an event. */
  void delete(StoredRow row);

  /** Stores other bytes and digests under the index, entity and number of this row. */
  void overwrite(StoredRow row);
}
