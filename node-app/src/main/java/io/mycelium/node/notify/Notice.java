package io.mycelium.node.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.Digest;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Problem;
import io.mycelium.node.outage.OutageRecord;
import java.time.Instant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One event that webhooks are told of, as it is stored and as the JSON form has it.
 *
 * @param id the same in each repetition
 * @param webhook the only recipient; null for all webhooks that take problems
 */
public record Notice(
    String id,
    String type,
    Instant time,
    @Nullable String webhook,
    @Nullable Problem problem,
    @Nullable JobEnd job,
    OutageRecord.@Nullable Outage outage)
    implements ApiRecord {
  static final String BEGAN = "problem.began";
  static final String ENDED = "problem.ended";
  static final String JOB_ENDED = "job.ended";
  static final String TEST = "test";
  static final String HEARTBEAT = "heartbeat";
  static final String OUTAGE_ENDED = "outage.ended";

  private static final int MAX_TEXT_LENGTH = 600;
  private static final int ID_LENGTH = 32;

  /** Reads a missing recipient or component as none. */
  public Notice {
    webhook = "".equals(webhook) ? null : webhook;
    if (problem != null && "".equals(problem.component())) {
      problem =
          new Problem(
              problem.code(),
              problem.subject(),
              problem.since(),
              problem.says(),
              problem.remedy(),
              null);
    }
  }

  /**
   * The end of a job, or of a schedule's run. It has no reason, which could quote an input or a
   * log.
   *
   * @param name the job, or the task of a run that is no job
   * @param schedule empty unless it is a run
   */
  public record JobEnd(
      String name, String schedule, String state, int items, int succeeded, int failed)
      implements ApiRecord {}

  /** The notice of an end for the webhook that the job names. */
  public static Notice of(JobEnd job, Instant time, String webhook) {
    return new Notice(idOf(JOB_ENDED, job.name(), time), JOB_ENDED, time, webhook, null, job, null);
  }

  static Notice of(String type, Problem problem, Instant time) {
    Problem told =
        new Problem(
            problem.code(),
            problem.subject(),
            problem.since(),
            cut(problem.says(), MAX_TEXT_LENGTH),
            cut(problem.remedy(), MAX_TEXT_LENGTH),
            problem.component());
    return new Notice(idOf(type, problem.id(), time), type, time, null, told, null, null);
  }

  static Notice test(String webhook, Instant time) {
    return new Notice(idOf(TEST, webhook, time), TEST, time, webhook, null, null, null);
  }

  static Notice heartbeat(String webhook, Instant time) {
    return new Notice(idOf(HEARTBEAT, webhook, time), HEARTBEAT, time, webhook, null, null, null);
  }

  static Notice ofOutage(OutageRecord.Outage outage) {
    return new Notice(
        idOf(OUTAGE_ENDED, outage.until()), OUTAGE_ENDED, outage.until(), null, null, null, outage);
  }

  /** The same notice for one webhook. */
  Notice to(String recipient) {
    return new Notice(id, type, time, recipient, problem, job, outage);
  }

  boolean isFor(Webhook hook) {
    return webhook == null
        ? hook.problems() || (outage != null && !hook.heartbeat().isEmpty())
        : webhook.equals(hook.name());
  }

  /** The length of the notice's JSON in bytes. */
  int size() {
    return Json.write(this).getBytes(UTF_8).length;
  }

  static String cut(String text, int codePoints) {
    return text.codePointCount(0, text.length()) <= codePoints
        ? text
        : text.substring(0, text.offsetByCodePoints(0, codePoints)) + "...";
  }

  static String idOf(Object... parts) {
    return Digest.of(Arrays.toString(parts).getBytes(UTF_8)).hex().substring(0, ID_LENGTH);
  }
}
