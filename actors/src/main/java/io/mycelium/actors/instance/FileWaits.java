package io.mycelium.actors.instance;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells from an attempt's progress messages that it keeps failing to fetch or store its files. */
public final class FileWaits {
  /** The step that reads the list of many inputs. */
  public static final String LIST = "fetching the list of inputs";

  /** The step that stores the outputs on two nodes. */
  public static final String OUTPUTS = "storing the outputs";

  /** The step of a pipeline's run that reads or writes a sheet or a list of files. */
  private static final String OF_RUN = "accessing a stored file";

  private static final Pattern TRY =
      Pattern.compile(
          "(fetching input \\d+ of \\d+|%s|%s|%s) \\(try \\d+\\): "
              .formatted(LIST, OUTPUTS, OF_RUN));

  /** A try that lasts this long counts as progress, until it fails too. */
  private static final Duration STEADY_AFTER = Duration.ofMinutes(2);

  private String step = "";
  private String lastTry = "";
  private Instant firstFailure = Instant.EPOCH;
  private Instant lastFailure = Instant.EPOCH;

  /** The step that fetches one input. */
  public static String input(int number, int count) {
    return "fetching input " + number + " of " + count;
  }

  /** The message of a step of which a try has failed. */
  public static String message(String step, long tryNumber, String text) {
    return step + " (try " + tryNumber + "): " + text;
  }

  /** Takes the current message; returns since when its step fails, if it still does. */
  public Optional<Instant> since(String message, Instant now) {
    Matcher found = TRY.matcher(message);
    if (!found.find()) {
      step = "";
      lastTry = "";
      return Optional.empty();
    }
    if (!found.group(1).equals(step)) {
      step = found.group(1);
      firstFailure = now;
    }
    if (!found.group().equals(lastTry)) {
      lastTry = found.group();
      lastFailure = now;
    }
    return Optional.of(firstFailure).filter(_ -> now.isBefore(lastFailure.plus(STEADY_AFTER)));
  }
}
