package io.mycelium.persistence.postgres;

import io.mycelium.persistence.JournalSpace.Health;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Judges whether PostgreSQL's settings refuse writes, or can lose acknowledged events. */
final class PostgresHealth {
  private static final String COMMIT = "synchronous_commit";
  private static final String STANDBYS = "synchronous_standby_names";
  private static final String READ_ONLY = "default_transaction_read_only";

  /** The settings that {@link #judge} needs. */
  static final List<String> SETTINGS =
      List.of("fsync", "full_page_writes", COMMIT, STANDBYS, READ_ONLY);

  private PostgresHealth() {}

  /** Judges the settings of the primary, and whether a standby confirms its commits. */
  static Health judge(String address, Map<String, String> settings, boolean followed) {
    if ("on".equals(settings.get(READ_ONLY))) {
      return new Health(
          false,
          false,
          "%s refuses writes, since %s is on; turn it off, or free space if your provider has set it for a full disk"
              .formatted(address, READ_ONLY));
    }
    String commit = settings.getOrDefault(COMMIT, "");
    boolean named = !settings.getOrDefault(STANDBYS, "").isEmpty();
    if (named && !followed && !Set.of("off", "local").contains(commit)) {
      return new Health(
          false,
          false,
          "%s waits for a synchronous standby, and none answers; start it, or clear %s"
              .formatted(address, STANDBYS));
    }
    List<String> risks = new ArrayList<>();
    for (String name : List.of("fsync", "full_page_writes")) {
      if ("off".equals(settings.get(name))) {
        risks.add("%s is off, so a power loss can damage the database".formatted(name));
      }
    }
    switch (commit) {
      case "off" -> risks.add(COMMIT + " is off, so a crash can lose acknowledged events");
      case "local" -> risks.add(COMMIT + " is local, so a failover can lose acknowledged events");
      case "remote_write" ->
          risks.add(
              COMMIT
                  + " is remote_write, so a power loss of both servers can lose acknowledged events");
      default -> {}
    }
    if (!named) {
      risks.add(
          STANDBYS
              + " is empty, so a failover or the loss of the disk can lose acknowledged events");
    }
    return new Health(
        true,
        risks.isEmpty(),
        address
            + "; "
            + (risks.isEmpty()
                ? "every write is on the disk of a standby too"
                : String.join("; ", risks)
                    + "; a provider's storage may give this safety instead, which these settings do not show"));
  }
}
