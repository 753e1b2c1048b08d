package io.mycelium.node.notify;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.fleet.routes.NotifyApi.WebhookBody;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NotifierTest {
  private static final String BEGAN = "problem.began";
  private static final String ENDED = "problem.ended";

  private FakeFleet fleet;
  private Notifier member;

  @BeforeEach
  void start(@TempDir Path folder) {
    fleet = new FakeFleet(folder);
    member = fleet.member();
  }

  @Test
  void problem_thatLasts_isToldOnceByTwoMembers_andABlipIsNot() {
    fleet.add("ops", "json");
    Notifier other = fleet.member();
    fleet.problems.addAll(List.of(FakeFleet.down(1), FakeFleet.down(2)));
    fleet.run(10, member, other);
    fleet.problems.removeLast();
    fleet.run(60, member, other);
    fleet.problems.clear();
    fleet.run(60, other, member);

    assertThat(fleet.types("ops")).containsExactly(BEGAN, ENDED);
    assertThat(fleet.taken.getFirst().at("/events/0/problem/subject").asText())
        .isEqualTo("node/w1");
  }

  @Test
  void problem_absentFromAnIncompleteList_doesNotEnd() {
    fleet.add("ops", "json");
    fleet.problems.add(FakeFleet.down(1));
    fleet.run(20, member);
    fleet.problems.clear();
    fleet.complete = false;
    fleet.run(120, member);

    assertThat(fleet.types("ops")).containsExactly(BEGAN);
  }

  @Test
  void problem_thatFlapsThroughFailovers_isNoFlood_andEndsAtLast() {
    fleet.add("ops", "json");
    for (int flap = 0; flap < 12; flap++) {
      member = fleet.member();
      fleet.problems.add(FakeFleet.down(1));
      fleet.run(20, member);
      fleet.problems.clear();
      fleet.run(160, member);
    }
    assertThat(fleet.types("ops")).containsExactly(BEGAN, ENDED, BEGAN, ENDED, BEGAN);

    fleet.run(900, member);
    assertThat(fleet.types("ops")).hasSize(6).endsWith(ENDED);
  }

  @Test
  void notices_whileTheReceiverIsDown_waitThroughAFailover_andTheWebhookIsAProblem() {
    fleet.add("ops", "json");
    fleet.receiverIsUp = false;
    fleet.problems.add(FakeFleet.down(1));
    fleet.run(20, member);
    assertThat(fleet.webhooks.problems(Instant.EPOCH)).isEmpty();
    fleet.problems.clear();
    fleet.ends.add(
        Notice.of(new Notice.JobEnd("books", "", "failed", 2, 1, 1), Instant.EPOCH, "ops"));
    fleet.run(300, member);

    assertThat(fleet.attempts).hasSizeBetween(5, 10).containsOnly(fleet.attempts.getFirst());
    assertThat(fleet.webhooks.problems(Instant.EPOCH))
        .extracting(Problem::id)
        .containsExactly("notify-failing:notify/ops");

    fleet.receiverIsUp = true;
    fleet.run(30, fleet.member());
    assertThat(fleet.types("ops")).containsExactly(BEGAN, "job.ended", ENDED);
    assertThat(fleet.webhooks.problems(Instant.EPOCH)).isEmpty();
  }

  @Test
  void webhook_addedLater_getsTheOpenProblems_butNotTheJobsOfAnother() {
    fleet.add("ops", "json");
    fleet.webhooks.add(
        new WebhookBody("jobs", FakeFleet.URL, null, false, false, null), FakeFleet.ADMIN);
    fleet.problems.add(FakeFleet.down(1));
    fleet.run(20, member);
    fleet.add("late", "json");
    fleet.ends.add(
        Notice.of(new Notice.JobEnd("books", "", "succeeded", 2, 2, 0), Instant.EPOCH, "jobs"));
    fleet.run(30, member);

    assertThat(fleet.types("late")).containsExactly(BEGAN);
    assertThat(fleet.types("ops")).containsExactly(BEGAN);
    assertThat(fleet.types("jobs")).containsExactly("job.ended");
  }

  @Test
  void thousandWorkers_lostAtOnce_areOneChatMessage_andAllInJson() {
    fleet.add("chat", "text");
    fleet.add("ops", "json");
    IntStream.range(0, 1_000).mapToObj(FakeFleet::down).forEach(fleet.problems::add);
    fleet.run(80, member);

    assertThat(fleet.taken)
        .filteredOn(message -> message.has("text"))
        .singleElement()
        .satisfies(
            message ->
                assertThat(message.path("text").asText()).contains("1000 times", "and 990 more"));
    assertThat(fleet.types("ops")).hasSize(1_000);
    assertThat(fleet.taken)
        .hasSizeLessThan(8)
        .allMatch(message -> message.toString().length() < 64_000);
  }

  @Test
  void chat_withANewProblemInEachRound_getsAboutOneMessageAMinute() {
    fleet.add("chat", "text");
    for (int worker = 0; worker < 30; worker++) {
      fleet.problems.add(FakeFleet.down(worker));
      fleet.run(10, member);
    }
    fleet.run(70, member);

    assertThat(fleet.taken).hasSize(10);
    assertThat(fleet.taken.getLast().toString()).contains("node/w29");
  }

  @Test
  void chatText_ofUsers_isNoMentionAndNoLink() {
    String reversal = Character.toString(0x202e);
    String hostile = "a`\n@channel <!here> <@U1> [x](https://evil.invalid) app@1.0" + reversal;
    Problem problem = ProblemCode.JOB_FAILED.of(hostile, Instant.EPOCH, hostile, hostile);

    String text = ChatText.of("fleet", List.of(Notice.of(BEGAN, problem, Instant.EPOCH)));

    assertThat(text).doesNotContain("@channel", "<", ">", "://", reversal).contains("app@1.0");
    assertThat(text.replaceAll("`[^`\n]+`", ""))
        .isEqualTo("Mycelium fleet \nProblem : , since \n\nRemedy: ");
  }

  @Test
  void chatText_ofLongProblems_fitsDiscord_andNamesThem() {
    String words = "x".repeat(400);
    List<Notice> notices =
        IntStream.range(0, 3)
            .mapToObj(job -> ProblemCode.JOB_FAILED.of("job-" + job, Instant.EPOCH, words, words))
            .map(problem -> Notice.of(BEGAN, problem, Instant.EPOCH))
            .toList();

    assertThat(ChatText.of("fleet", notices)).hasSizeLessThan(2_000).contains("job-0", "job-2");
  }

  @Test
  void message_forGoogleChat_hasOnlyItsText() {
    Webhook hook = fleet.add("chat", "text");
    List<Notice> notices = List.of(Notice.of(BEGAN, FakeFleet.down(1), Instant.EPOCH));
    Function<String, String> body = url -> Message.of(hook, URI.create(url), "f", notices).body();

    assertThat(body.apply("https://chat.googleapis.com/v1/spaces/a"))
        .matches(Message::isText)
        .doesNotContain("parse", "unfurl");
    assertThat(body.apply(FakeFleet.URL)).matches(Message::isText).contains("parse", "unfurl");
  }

  @Test
  void send_thatThrows_isAFailure_withoutTheExceptionsWords() {
    Sender.Transport broken =
        (url, _, _) -> {
          throw new IllegalStateException(url.toString());
        };

    assertThat(
            new Sender(fleet.webhooks, broken, "fleet", () -> Instant.EPOCH)
                .send(fleet.add("ops", "json"), List.of())
                .orElseThrow())
        .contains("IllegalStateException")
        .doesNotContain("s3cret");
  }

  private void addMonitor() {
    fleet.webhooks.add(
        new WebhookBody("monitor", FakeFleet.URL, null, false, false, "1min"), FakeFleet.ADMIN);
  }

  private void outage(int seconds) {
    fleet.records.setReadOnly(true);
    fleet.run(seconds, member);
    fleet.records.setReadOnly(false);
  }

  @Test
  void heartbeats_storeNothing_andPauseForAnOutage_whichIsToldOnce() {
    addMonitor();
    fleet.run(300, member);
    assertThat(fleet.types("monitor")).hasSize(5).containsOnly("heartbeat");
    assertThat(fleet.hooks.get("monitor").orElseThrow().version()).isOne();
    fleet.add("chat", "text");
    fleet.taken.clear();

    outage(590);
    assertThat(fleet.taken).isEmpty();

    fleet.run(30, member);
    assertThat(fleet.types("monitor")).containsExactly("outage.ended", "heartbeat");
    assertThat(fleet.taken.toString())
        .contains("\"seconds\":600", "no work could be recorded for 10 min");
  }

  @Test
  void heartbeats_thatFail_areAProblem_andAreNotSentLater() {
    addMonitor();
    fleet.receiverIsUp = false;
    fleet.run(600, member);
    assertThat(fleet.webhooks.problems(Instant.EPOCH)).hasSize(1);

    fleet.receiverIsUp = true;
    fleet.run(60, member);
    assertThat(fleet.types("monitor")).containsExactly("heartbeat");
    assertThat(fleet.webhooks.problems(Instant.EPOCH)).isEmpty();
  }
}
