package io.mycelium.node.api.live;

import io.mycelium.actors.event.EntityType;
import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.schedule.ScheduleEvent;
import io.mycelium.actors.schedule.ScheduleName;
import io.mycelium.actors.schedule.ScheduleRule;
import io.mycelium.actors.schedule.ScheduleState;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.routes.FleetFile;
import io.mycelium.fleet.routes.FleetFile.ScheduleEntry;
import io.mycelium.fleet.routes.SchedulesApi.ScheduleBody;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.job.ScheduleOrders;
import io.mycelium.node.api.job.ScheduleQueries;
import io.mycelium.node.api.service.EntryFields;
import io.mycelium.node.apply.Section;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The schedules of a fleet file.
 *
 * @param addedWebhooks the webhooks of the same file, which need not exist yet
 */
record ScheduleSection(
    ScheduleOrders orders, EntryFields fields, Submitter by, Set<String> addedWebhooks)
    implements RuleSection<ScheduleEntry, ScheduleEvent, ScheduleState> {
  @Override
  public EntityType<?, ScheduleEvent, ScheduleState> type() {
    return ScheduleActor.TYPE;
  }

  @Override
  public Map<String, ScheduleEntry> entriesOf(FleetFile file) {
    return file.schedules();
  }

  @Override
  public Map<String, ScheduleEntry> stored() {
    return Section.byName(orders.schedules().names().open(), this::find);
  }

  private Optional<ScheduleEntry> find(String name) {
    return orders.schedules().find(new ScheduleName(name)).flatMap(found -> entry(found.state()));
  }

  @Override
  public Optional<ScheduleEntry> entry(ScheduleState state) {
    // A past rule that is erased has no entry.
    return Optional.ofNullable(state.set())
        .flatMap(
            set -> EntityClient.reading(() -> orders.plans().keys().template(set.rule().plan())))
        .map(task -> entry(state.rule(), task, state.paused()));
  }

  private ScheduleEntry entry(ScheduleRule rule, NetworkTask decrypted, boolean paused) {
    NetworkTask.Need need = decrypted.loads().getFirst();
    Work work = decrypted.work();
    return new ScheduleEntry(
        need.component().value(),
        work.operation(),
        need.range().toString(),
        EntryFields.input(work),
        EntryFields.binaryInput(work),
        fields.options(work),
        rule.cron(),
        rule.timeZone(),
        ScheduleQueries.text(rule.overlap()),
        ScheduleQueries.text(rule.missed()),
        paused,
        work.files().stream()
            .map(file -> new NamedFile(file.name(), file.sizeBytes(), file.digest().hex()))
            .toList(),
        rule.plan().pages().stream().map(page -> page.digest().hex()).toList(),
        rule.plan().parallel(),
        rule.plan().webhook());
  }

  private ScheduleBody body(String name, ScheduleEntry entry) {
    return new ScheduleBody(
        name,
        entry.cron(),
        entry.timeZone(),
        entry.overlap(),
        entry.missed(),
        true,
        fields.template(entry, entry.files()),
        entry.parallel(),
        List.of(),
        entry.pages(),
        entry.webhook());
  }

  @Override
  public ScheduleEntry normalized(String name, ScheduleEntry entry) {
    boolean paused =
        Optional.ofNullable(entry.paused())
            .or(() -> find(name).map(ScheduleEntry::paused))
            .orElse(false);
    ScheduleRule rule = orders.rule(body(name, entry), by, true);
    return entry(rule, rule.plan().template(), paused);
  }

  @Override
  public Runnable change(String name, ScheduleEntry entry, Map<String, ScheduleEntry> all) {
    ScheduleName schedule = new ScheduleName(name);
    ScheduleBody body = body(name, entry);
    EntryFields.requireAtMost(ScheduleOrders.MAX_SCHEDULES, all, "schedules");
    ScheduleRule rule = orders.rule(body, by, false);
    orders.check(schedule, rule, by);
    if (entry.webhook() != null && !addedWebhooks.contains(entry.webhook())) {
      orders.plans().requireWebhook(rule.plan());
    }
    return () -> {
      var _ = orders.add(body, by);
      var _ = orders.pause(schedule, Boolean.TRUE.equals(entry.paused()), by);
    };
  }

  @Override
  public Runnable removal(String name, ScheduleEntry entry) {
    return () -> orders.remove(new ScheduleName(name), by);
  }
}
