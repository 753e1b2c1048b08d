package io.mycelium.node.notify;

import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.operator.Durations;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Summarizes notices for chats such as Slack. Any text that a user may have chosen stands in a code
 * span, without the characters that could end the span or make a mention or a link.
 */
final class ChatText {
  /** Of more notices of one kind, the message names only the first subjects. */
  private static final int MAX_SINGLE = 3;

  private static final int MAX_NAMED = 10;

  /** With the last line, below the 2,000 characters that Discord takes. */
  private static final int MAX_LENGTH = 1_900;

  private static final int MAX_SPAN_LENGTH = 400;

  private ChatText() {}

  static String of(String fleet, List<Notice> notices) {
    StringBuilder text = new StringBuilder("Mycelium fleet " + code(fleet));
    int omitted = 0;
    for (List<Notice> kind : kinds(notices)) {
      String lines =
          kind.size() > MAX_SINGLE
              ? summary(kind)
              : kind.stream().map(ChatText::single).collect(Collectors.joining("\n"));
      if (kind.size() > 1 && text.length() + lines.length() > MAX_LENGTH) {
        lines = summary(kind);
      }
      if (text.length() + lines.length() > MAX_LENGTH) {
        omitted += kind.size();
      } else {
        text.append('\n').append(lines);
      }
    }
    return omitted == 0
        ? text.toString()
        : text
            + "\nFurther events: %d. See `mycelium get problems` and `mycelium get jobs`."
                .formatted(omitted);
  }

  /** The notices by kind. Each problem has only its latest, so that the order can't mislead. */
  private static Collection<List<Notice>> kinds(List<Notice> notices) {
    Map<String, Notice> latest = new LinkedHashMap<>();
    notices.forEach(
        notice ->
            latest.put(notice.problem() == null ? notice.id() : notice.problem().id(), notice));
    return latest.values().stream()
        .collect(Collectors.groupingBy(ChatText::title, LinkedHashMap::new, Collectors.toList()))
        .values();
  }

  private static String title(Notice notice) {
    if (notice.problem() != null) {
      return (notice.type().equals(Notice.BEGAN) ? "Problem " : "Resolved ")
          + code(notice.problem().code());
    }
    if (notice.outage() != null) {
      return "Outage ended";
    }
    if (notice.type().equals(Notice.HEARTBEAT)) {
      return "Heartbeat";
    }
    return notice.job() == null
        ? "Test of the webhook"
        : (notice.job().schedule().isEmpty() ? "Job " : "Run ") + notice.job().state();
  }

  private static String subject(Notice notice) {
    if (notice.problem() != null) {
      return code(notice.problem().subject());
    }
    if (notice.outage() != null) {
      return "no work could be recorded for %s, until %s"
          .formatted(
              Durations.text(Duration.ofSeconds(notice.outage().seconds())),
              code(notice.outage().until().truncatedTo(ChronoUnit.SECONDS).toString()));
    }
    return code(notice.job() == null ? String.valueOf(notice.webhook()) : notice.job().name());
  }

  private static String single(Notice notice) {
    String head = title(notice) + ": " + subject(notice);
    Problem problem = notice.problem();
    if (problem != null) {
      String since = problem.since().truncatedTo(ChronoUnit.SECONDS).toString();
      return notice.type().equals(Notice.BEGAN)
          ? "%s, since %s\n%s\nRemedy: %s"
              .formatted(head, code(since), code(problem.says()), code(problem.remedy()))
          : "%s, which began %s".formatted(head, code(since));
    }
    Notice.JobEnd job = notice.job();
    return job == null || job.items() == 1
        ? head
        : "%s, %d of %d items succeeded, %d failed"
            .formatted(head, job.succeeded(), job.items(), job.failed());
  }

  private static String summary(List<Notice> kind) {
    Notice first = kind.getFirst();
    return "%s, %d times: %s%s%s"
        .formatted(
            title(first),
            kind.size(),
            kind.stream().limit(MAX_NAMED).map(ChatText::subject).collect(Collectors.joining(", ")),
            kind.size() > MAX_NAMED ? " and %d more".formatted(kind.size() - MAX_NAMED) : "",
            first.problem() != null && first.type().equals(Notice.BEGAN)
                ? "\nRemedy for the first: " + code(first.problem().remedy())
                : "");
  }

  /** Slack's HTML escapes would show in Mattermost, so similar characters stand in. */
  private static String code(String text) {
    String plain =
        Notice.cut(text, MAX_SPAN_LENGTH)
            .replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]+", " ")
            .replace('`', '\'')
            .replace('<', '‹')
            .replace('>', '›')
            .replaceAll("(?<![A-Za-z0-9])@", "＠")
            .replace("://", "[:]//")
            .strip();
    return "`" + (plain.isEmpty() ? "-" : plain) + "`";
  }
}
