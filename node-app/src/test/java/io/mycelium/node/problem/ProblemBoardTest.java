package io.mycelium.node.problem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.fleet.api.Resource;
import io.mycelium.machine.settings.ProblemSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class ProblemBoardTest {
  private static final Instant START = Instant.parse("2027-03-01T00:00:00Z");
  private static final Finding DISK = Finding.of(ProblemCode.DISK_LOW, "node/a", "full", "free");

  private final List<Finding> found = new ArrayList<>();
  private Duration passed = Duration.ZERO;
  private Executor executor = Runnable::run;
  private Predicate<Problem> ignored = _ -> false;
  private final ProblemBoard board =
      new ProblemBoard(
          new ProblemBoard.Ports(
              () -> START.plus(passed),
              () -> passed.toNanos(),
              run -> executor.execute(run),
              problem -> ignored.test(problem)));

  private Problems.Listing after(long seconds) {
    passed = passed.plusSeconds(seconds);
    return board.current();
  }

  private void check(Finding... first) {
    found.addAll(List.of(first));
    board.add("disks", ProblemBoard.FRESH, () -> List.copyOf(found));
  }

  @Test
  void start_withoutAStoredFact_isTheFirstSight_untilTheProblemEnds() {
    check(DISK);
    assertThat(after(0).all()).extracting(Problem::since).containsExactly(START);
    assertThat(after(9).all()).extracting(Problem::since).containsExactly(START);
    found.clear();
    assertThat(after(1).all()).isEmpty();
    found.add(DISK);
    assertThat(after(1).all()).extracting(Problem::since).containsExactly(START.plusSeconds(11));
  }

  @Test
  void grace_afterAStartOfTheNode_hidesAProblem_withoutEndingIt() {
    check(DISK.after(Duration.ofSeconds(15)));

    assertThat(after(0)).isEqualTo(new Problems.Listing(List.of(), false));
    assertThat(after(15))
        .isEqualTo(new Problems.Listing(List.of(DISK.problem().from(START)), true));
  }

  @Test
  void problem_ofANodeThatGoesDown_staysAsItWas() {
    check(DISK);
    List<Problem> before = after(0).all();
    found.clear();
    found.addAll(NodeProblems.unresolved("a"));

    assertThat(after(9)).isEqualTo(new Problems.Listing(before, true));
  }

  @Test
  void member_thatGoesDown_keepsItsAlarm_butNotItsQueue() {
    MemberFacts facts =
        new MemberFacts(
            START,
            null,
            List.of(),
            null,
            Instant.MAX,
            false,
            true,
            0,
            new MemberFacts.Queue(9, 10, 0, 1),
            List.of(),
            new TaskProblems.Report(List.of(), 0, List.of(), List.of()));
    check(MemberProblems.of("a", facts, START).toArray(Finding[]::new));
    assertThat(after(0).all()).extracting(Problem::code).containsExactly("audit-alarm", "cap-near");
    found.clear();
    found.addAll(MemberProblems.ofAbsent("a", facts, START));

    assertThat(after(9).all()).extracting(Problem::code).containsExactly("audit-alarm");
  }

  @Test
  void check_thatFails_keepsItsProblems_andTheListSaysSo() {
    AtomicBoolean down = new AtomicBoolean();
    board.add(
        "services",
        ProblemBoard.FRESH,
        () -> {
          if (down.get()) {
            throw new IllegalStateException("service secret-name did not answer");
          }
          return List.of(Finding.of(ProblemCode.SERVICE_FAILING, "service/web", "", ""));
        });
    check();
    assertThat(after(0).complete()).isTrue();
    down.set(true);
    found.add(DISK);

    Problems.Listing partial = after(1);

    assertThat(partial.complete()).isFalse();
    assertThat(partial.all())
        .extracting(Problem::code)
        .containsExactly("list-incomplete", "service-failing", "disk-low");
    assertThat(partial.all().getFirst().says()).endsWith("services").doesNotContain("secret");
    down.set(false);
    assertThat(after(1).complete()).isTrue();
  }

  @Test
  void check_thatHangs_runsOnce_andCountsAsUnread() {
    List<Runnable> hanging = new ArrayList<>();
    executor =
        run -> {
          hanging.add(run);
          passed = passed.plus(Check.OVERDUE);
        };
    Check check =
        new Check(
            "disks",
            ProblemBoard.FRESH,
            List::of,
            new ProblemBoard.Ports(() -> START, () -> passed.toNanos(), executor, ignored));

    var _ = check.refresh();
    check.refresh().join();

    assertThat(hanging).hasSize(1);
    assertThat(check.result().unreadSince()).isEqualTo(START);
  }

  @Test
  void check_thatIsSlow_restsTenTimesAsLong() {
    AtomicInteger runs = new AtomicInteger();
    board.add(
        "schedules",
        ProblemBoard.FRESH,
        () -> {
          runs.incrementAndGet();
          passed = passed.plusSeconds(2);
          return List.of();
        });

    for (int second = 0; second < 60; second++) {
      var _ = after(1);
    }

    assertThat(runs).hasValue(4);
  }

  @Test
  void problem_thatIsIgnored_isLeftOut() {
    check(DISK, Finding.of(ProblemCode.DISK_LOW, "node/b", "", ""));
    ignored = new ProblemSettings(Set.of("disk-low:node/a"), Duration.ZERO)::ignores;

    assertThat(after(0).all()).extracting(Problem::subject).containsExactly("node/b");
    assertThatThrownBy(() -> new ProblemSettings(Set.of("disk-lo"), Duration.ZERO))
        .hasMessageContaining("disk-low");
  }

  @Test
  void limitedToken_seesItsWorkAndTheNodes() {
    Problem service = ProblemCode.SERVICE_FAILING.of("service/web", START, "", "");
    List<Problem> all =
        List.of(
            ProblemCode.LIST_INCOMPLETE.of("fleet", START, "", ""),
            service.of("acme.web"),
            ProblemCode.JOB_FAILED.of("job/pay", START, "", "").of("billing"),
            ProblemCode.EXPIRES.of("token/ci", START, "", ""),
            DISK.problem());
    ListQuery limited = new ListQuery("", "", "", null, null, false, 0, "", "", List.of("acme.*"));

    assertThat(ProblemView.page(all, limited).items())
        .extracting(Resource::name)
        .containsExactly("list-incomplete:fleet", "service-failing:service/web", "disk-low:node/a");
    assertThat(ProblemView.page(all, ListQuery.ALL).items()).hasSize(5);
  }

  @Test
  void start_fromAClockThatWasAhead_isTheFirstSight_andHidesNothing() {
    check(DISK.since(START.plus(Duration.ofDays(200))).after(Duration.ofSeconds(15)));

    assertThat(after(0).all()).isEmpty();
    assertThat(after(15).all()).extracting(Problem::since).containsExactly(START);
  }
}
