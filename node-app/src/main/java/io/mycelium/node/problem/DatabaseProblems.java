package io.mycelium.node.problem;

import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.persistence.JournalLocation;
import io.mycelium.persistence.JournalSpace;
import io.mycelium.persistence.postgres.PostgresSettings;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The risks of the journal's database, as one member sees them. Thread-safe. */
public final class DatabaseProblems {
  /** How often to ask the database, which takes a connection of its own. */
  public static final Duration EVERY = Duration.ofMinutes(5);

  private static final String DURABILITY = "durability";

  private final @Nullable Problem identity;
  private volatile @Nullable Problem durability;

  /** The risks of a machine's stored address, which is null for the embedded journal. */
  public DatabaseProblems(String machine, @Nullable JournalLocation journal) {
    this.identity =
        journal instanceof PostgresSettings postgres && postgres.address().lacksSslMode()
            ? Finding.of(
                    ProblemCode.JOURNAL_UNSAFE,
                    "identity/" + machine,
                    "it does not check the identity of PostgreSQL, so another server could get the password and the events",
                    "on its machine, run 'mycelium down' and 'mycelium up --journal ADDRESS' with sslmode=verify-full in the address, or with sslmode=prefer to go on without the check")
                .problem()
            : null;
  }

  /** Takes a new verdict on the database; that of an unusable one tells nothing of its settings. */
  public void judge(JournalSpace.Health health) {
    if (health.usable()) {
      durability =
          health.durable()
              ? null
              : Finding.of(
                      ProblemCode.JOURNAL_UNSAFE,
                      DURABILITY,
                      health.text(),
                      "change these settings of the database, which is asked again within %d minutes; or, to accept the risk, add %s:%s to the setting problems.ignore"
                          .formatted(
                              EVERY.toMinutes(), ProblemCode.JOURNAL_UNSAFE.text(), DURABILITY))
                  .problem();
    }
  }

  /** The problems by the last verdict. Never blocks. */
  public List<Problem> current() {
    return Stream.concat(Stream.ofNullable(identity), Stream.ofNullable(durability)).toList();
  }
}
