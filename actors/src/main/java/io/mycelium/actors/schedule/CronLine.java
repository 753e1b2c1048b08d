package io.mycelium.actors.schedule;

import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A cron line and its time zone, in the spelling that is stored. */
public record CronLine(String text, String timeZone) {
  private static final int MAX_LENGTH = 400;
  private static final int FIELDS = 5;
  private static final Pattern ZONE =
      Pattern.compile("(?:CRON_)?TZ\\s*=\\s*([\"']?)(\\S*)\\1(?:\\s+(.*))?", Pattern.DOTALL);

  /** The library counts Sunday as 7, so that no range could begin with it. */
  private static final Pattern FROM_SUNDAY = Pattern.compile("(?i)\\bsun-(?!sun|7)");

  /** The sixth field of a line with seconds or years, as opposed to the start of a command. */
  private static final Pattern FIELD =
      Pattern.compile("(?i)([\\d*?]|(sun|mon|tue|wed|thu|fri|sat)\\b).*");

  private static final Map<String, String> SYNONYMS =
      Map.of("@midnight", "@daily", "@annually", "@yearly");
  private static final Map<String, String> NICKNAMES =
      Map.of(
          "@hourly",
          "0 * * * *",
          "@daily",
          "0 0 * * *",
          "@weekly",
          "0 0 * * 0",
          "@monthly",
          "0 0 1 * *",
          "@yearly",
          "0 0 1 1 *");

  /** Reads a line as crontabs spell it, and refuses one that has no due times. */
  public static CronLine parse(String typed, String timeZone) {
    if (typed.length() > MAX_LENGTH) {
      throw new IllegalArgumentException(
          "the cron line has %d characters, the limit is %d; use ranges and steps"
              .formatted(typed.length(), MAX_LENGTH));
    }
    Matcher zoned = ZONE.matcher(typed.strip());
    CronLine line =
        zoned.matches()
            ? new CronLine(
                spelt(zoned.group(3) == null ? "" : zoned.group(3)), zone(zoned.group(2), timeZone))
            : new CronLine(spelt(typed.strip()), timeZone);
    var _ = line.times();
    return line;
  }

  private static String zone(String inLine, String given) {
    // Only names: in TZ, the sign of an offset like UTC+3 is the opposite of Java's.
    if (!ZoneId.getAvailableZoneIds().contains(inLine)) {
      throw CronTimes.unknownZone(inLine);
    }
    if (!given.equals("UTC") && !given.equals(inLine)) {
      throw new IllegalArgumentException(
          "the cron line names the zone %s, but the time-zone is %s; give only one of them"
              .formatted(inLine, given));
    }
    return inLine;
  }

  private static String spelt(String line) {
    List<String> words = List.of(line.split("\\s+"));
    if (line.startsWith("@")) {
      String nickname = nickname(words.getFirst());
      if (words.size() > 1) {
        throw hasCommand(nickname);
      }
      return nickname;
    }
    if (words.size() > FIELDS && FIELD.matcher(words.get(FIELDS)).matches()) {
      throw new IllegalArgumentException(
          "the cron line has more than five fields; leave out seconds and years, and give minute, hour, day, month and weekday, like '30 2 * * *'");
    }
    if (words.size() > FIELDS) {
      throw hasCommand(String.join(" ", words.subList(0, FIELDS)));
    }
    return FROM_SUNDAY.matcher(line).replaceAll("0-");
  }

  private static String nickname(String typed) {
    String word = typed.toLowerCase(Locale.ROOT);
    if (word.equals("@reboot")) {
      throw new IllegalArgumentException(
          "a schedule has no @reboot; to start a program with its node and keep it running, use 'mycelium resident add'");
    }
    String nickname = SYNONYMS.getOrDefault(word, word);
    if (!NICKNAMES.containsKey(nickname)) {
      throw new IllegalArgumentException(
          "cron has no nickname '%s'; give @hourly, @daily, @weekly, @monthly, @yearly, or five fields, like '*/5 * * * *' for every five minutes"
              .formatted(typed));
    }
    return nickname;
  }

  /** The command is not repeated, since it may hold a password. */
  private static IllegalArgumentException hasCommand(String times) {
    return new IllegalArgumentException(
        "the cron line goes on after its times; give only '%s', since a schedule runs the operation of a component and no command"
            .formatted(times));
  }

  /** The fields of a stored line, with single spaces between them. */
  static String fields(String line) {
    return NICKNAMES.getOrDefault(line.strip(), line.strip().replaceAll("\\s+", " "));
  }

  /** The due times of this line. */
  public CronTimes times() {
    return new CronTimes(text, timeZone);
  }

  /** Whether day and weekday both restrict the times, and both must match, as in Vixie cron. */
  public boolean needsDayAndWeekday() {
    String[] fields = fields(text).split(" ", -1);
    return fields.length == FIELDS
        && (fields[2].startsWith("*") || fields[4].startsWith("*"))
        && !fields[2].equals("*")
        && !fields[4].equals("*");
  }
}
