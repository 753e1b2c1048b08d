package io.mycelium.machine.journal;

import io.mycelium.api.Version;
import io.mycelium.fleet.operator.ProgramVersion;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.persistence.SharedRecords;
import java.util.Comparator;

/**
 * The oldest version of the program that reads all of a fleet's data. The journal's store records
 * it, and each member copies it into the layout of its directory. Calls block.
 */
public record OldestVersion(FleetDirectory fleet, SharedRecords store) {
  /** The kind of the records. Each is named after a version whose features are in use. */
  static final String KIND = "used-version";

  /** Records that a feature of this version is about to be used. */
  public void raise(Version since) {
    if (isNew(since)) {
      // The swap fails only if another member has written the same record.
      var _ = store.swap(KIND, since.toString(), "", "used");
      fleet.setOldestVersion(since);
    }
  }

  /**
   * Records that a member of this program starts. It writes all formats of the previous minor
   * version without asking the version gate.
   */
  public void raiseAtStart() {
    raise(ProgramVersion.PREVIOUS);
  }

  /** Applies the versions that other machines have recorded to this directory. */
  public void follow() {
    if (isNew(ProgramVersion.CURRENT)) {
      store.all(KIND).keySet().stream()
          .map(Version::parse)
          .filter(this::isNew)
          .max(Comparator.naturalOrder())
          .ifPresent(fleet::setOldestVersion);
    }
  }

  private boolean isNew(Version since) {
    return FleetDirectory.oldestVersionFor(since).compareTo(fleet.oldestVersion()) > 0;
  }
}
