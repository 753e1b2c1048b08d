package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.fleet.operator.Durations;
import io.mycelium.fleet.operator.Spelling;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of the list of problems.
 *
 * @param ignore the codes and the names of problems that are not listed
 * @param backupAge the age at which the last backup is listed; zero for never
 */
public record ProblemSettings(Set<String> ignore, Duration backupAge) {
  private static final String IGNORE = "mycelium.problems.ignore";
  private static final String BACKUP_AGE = "mycelium.problems.backup-age";

  /** Refuses an unknown code, and a negative age. */
  public ProblemSettings {
    ignore = Set.copyOf(ignore);
    List<String> codes =
        Stream.of(ProblemCode.values())
            .filter(code -> code != ProblemCode.LIST_INCOMPLETE)
            .map(ProblemCode::text)
            .toList();
    for (String each : ignore) {
      String code = each.replaceFirst(":.*", "");
      if (!codes.contains(code)) {
        throw new IllegalArgumentException(
            "%s has '%s', which is neither CODE nor CODE:SUBJECT; %s"
                .formatted(IGNORE, each, Spelling.advice(code, codes)));
      }
    }
    if (backupAge.isNegative()) {
      throw new IllegalArgumentException(
          "%s is %s; give a time such as 7d, or 0s for never"
              .formatted(BACKUP_AGE, Durations.text(backupAge)));
    }
  }

  /** Reads {@code mycelium.problems}. */
  public static ProblemSettings from(Config config) {
    return new ProblemSettings(
        Stream.of(config.getString(IGNORE).split("[,\\s]"))
            .filter(each -> !each.isEmpty())
            .collect(Collectors.toSet()),
        config.getDuration(BACKUP_AGE));
  }

  /** The entry of {@code problems.ignore} that gives up one sealed file. */
  public static String lossOf(String file) {
    return ProblemCode.SEALED_FILE_LOST.text() + ":" + file;
  }

  /** Whether a problem is left out of the list. */
  public boolean ignores(Problem problem) {
    return ignore.contains(problem.code()) || ignore.contains(problem.id());
  }
}
