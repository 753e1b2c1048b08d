package io.mycelium.node.api.job;

import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleCommand;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.schedule.ScheduleReply;
import io.mycelium.actors.schedule.ScheduleRule;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.SchedulesApi.ScheduleFacts;
import io.mycelium.fleet.routes.SchedulesApi.ScheduleRunFacts;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.EntityNames;
import io.mycelium.node.api.entity.Listing;
import io.mycelium.persistence.JournalReader;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Shows schedules. Calls block, and may throw {@code UnavailableException}. */
public record ScheduleQueries(EntityClient asking, JournalReader journal, InstantSource clock)
    implements Listing {
  private static final int NEXT_TIMES = 5;

  public EntityNames names() {
    return new EntityNames(journal, ScheduleActor.KEY);
  }

  @Override
  public List<Resource> list() {
    return names().open().stream()
        .map(ScheduleName::new)
        .flatMap(name -> ask(name).map(schedule -> shown(name, schedule)).stream())
        .toList();
  }

  public Optional<ScheduleReply.Description> find(ScheduleName name) {
    return names().has(name.value()) ? ask(name) : Optional.empty();
  }

  /** The webhook that a schedule names, if it exists and names one. */
  public Optional<String> webhookOf(String name) {
    return ask(new ScheduleName(name)).map(found -> found.state().rule().plan().webhook());
  }

  @Override
  public Optional<Resource> describe(String typed) {
    ScheduleName name = new ScheduleName(typed);
    return find(name).map(schedule -> shown(name, schedule));
  }

  private Optional<ScheduleReply.Description> ask(ScheduleName name) {
    return asking.untilAnswered(ScheduleActor.KEY, name.value(), ScheduleCommand.Describe::new)
            instanceof ScheduleReply.Description schedule
        ? Optional.of(schedule)
        : Optional.empty();
  }

  Resource shown(ScheduleName name, ScheduleReply.Description described) {
    ScheduleState state = described.state();
    ScheduleRule rule = state.rule();
    NetworkTask task = rule.plan().template();
    List<String> next =
        rule.times()
            .following(clock.instant())
            .limit(state.paused() ? 0 : NEXT_TIMES)
            .map(DateTimeFormatter.ISO_OFFSET_DATE_TIME::format)
            .toList();
    List<ScheduleRunFacts> runs = runs(state, described.delay().isEmpty());
    ScheduleRunFacts last = runs.isEmpty() ? new ScheduleRunFacts("", "", "") : runs.getLast();
    return Resource.of(
        name.value(),
        new ScheduleFacts(
            name.value(),
            task.loads().getFirst().component().value(),
            task.work().operation(),
            rule.cron(),
            rule.timeZone(),
            text(rule.overlap()),
            text(rule.missed()),
            rule.plan().items(),
            state.owner().name(),
            state.paused() ? "paused" : "active",
            next.isEmpty() ? "" : next.getFirst(),
            next,
            last.state(),
            described.delay().isEmpty() ? last.reason() : described.delay(),
            runs,
            rule.plan().webhook()));
  }

  private static List<ScheduleRunFacts> runs(ScheduleState state, boolean submitted) {
    return Stream.concat(
            state.runs().past().stream()
                .map(run -> new ScheduleRunFacts(run.run(), run.outcome(), run.reason())),
            state.runs().open().stream()
                .map(
                    run ->
                        new ScheduleRunFacts(
                            run,
                            submitted && state.active().contains(run) ? "running" : "queued",
                            "")))
        .toList();
  }

  public static String text(Enum<?> choice) {
    return choice.name().toLowerCase(Locale.ROOT);
  }
}
