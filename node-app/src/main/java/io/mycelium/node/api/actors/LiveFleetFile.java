package io.mycelium.node.api.actors;

import io.mycelium.actors.job.Submitter;
import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.actors.resident.ResidentActor;
import io.mycelium.actors.schedule.ScheduleActor;
import io.mycelium.actors.service.ServiceActor;
import io.mycelium.actors.service.ServiceCommand;
import io.mycelium.api.ComponentId;
import io.mycelium.audit.replay.PastRules;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.routes.FleetFile;
import io.mycelium.fleet.routes.FleetFile.WebhookEntry;
import io.mycelium.node.api.FleetApi;
import io.mycelium.node.apply.ApplyPlan;
import io.mycelium.node.apply.FleetFileControl;
import io.mycelium.node.apply.Section;
import io.mycelium.node.notify.WebhookSection;
import io.mycelium.node.notify.Webhooks;
import io.mycelium.node.setting.FleetSettingStore;
import io.mycelium.node.setting.SettingSection;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** Joins the sections of the fleet file. */
public record LiveFleetFile(
    LiveFleet.Parts parts,
    FleetApi api,
    ServiceOrders services,
    LiveJobs jobs,
    FleetSettingStore settings,
    Webhooks webhooks)
    implements FleetFileControl {
  /** Refuses a component that has never had a release. Blocks. */
  public static void requirePublished(LiveFleet.Parts parts, ComponentId component) {
    BooleanSupplier published = () -> !parts.registry().log().releases(component).isEmpty();
    if (!published.getAsBoolean()
        && !(KnownLog.await(parts.registry(), asking(parts)) && published.getAsBoolean())) {
      throw new ApiException(
          ApiError.NOT_FOUND,
          "component %s has no release; publish it first, or see 'mycelium get releases'"
              .formatted(component));
    }
  }

  @Override
  public FleetFile export(Principal who) {
    return new FleetFile(
        serviceSection(who).stored(),
        residents(who).stored(),
        schedules(who, Set.of()).stored(),
        policies(who).stored(),
        SettingSection.byScope(settings.latest().values()),
        WebhookSection.entries(webhooks));
  }

  @Override
  public FleetFile export(Principal who, Instant time) {
    try {
      return EntityClient.reading(() -> export(who, new PastRules(parts.journal(), time)));
    } catch (AuditException e) {
      throw new ApiException(ApiError.of(e.reason()), String.valueOf(e.getMessage()));
    }
  }

  private FleetFile export(Principal who, PastRules past) {
    return new FleetFile(
        Section.byName(
            names(ServiceCommand.KEY),
            name -> serviceSection(who).entry(past.state(ServiceActor.TYPE, name))),
        Section.byName(
            names(ResidentActor.KEY),
            name -> residents(who).entry(past.state(ResidentActor.TYPE, name))),
        Section.byName(
            names(ScheduleActor.KEY),
            name -> schedules(who, Set.of()).entry(past.state(ScheduleActor.TYPE, name))),
        Section.byName(
            names(ReleaseActor.KEY), name -> UpdatePolicySection.entry(past.release(name))),
        SettingSection.byScope(past.settings()),
        // A past entry would lack its URL, so an undo leaves the webhooks as they are.
        null);
  }

  /** Settings, policies and webhooks go first, since new tasks depend on them. */
  @Override
  public ApplyPlan plan(FleetFile file, boolean prune, Principal who) {
    Map<String, WebhookEntry> hooks = Objects.requireNonNullElse(file.webhooks(), Map.of());
    return new ApplyPlan(prune)
        .with(
            "settings", new SettingSection(settings, who), SettingSection.entries(file.settings()))
        .with("update-policies", policies(who), file.updatePolicies())
        .with("notify", new WebhookSection(webhooks, hooks, file.schedules(), who), hooks)
        .with("residents", residents(who), file.residents())
        .with("services", serviceSection(who), file.services())
        .with("schedules", schedules(who, hooks.keySet()), file.schedules());
  }

  private ServiceSection serviceSection(Principal who) {
    return new ServiceSection(
        new ServiceQueries(asking(parts), parts.journal()),
        services,
        new RuleChecks(parts, api),
        fields(),
        who);
  }

  private ResidentSection residents(Principal who) {
    return new ResidentSection(parts, api.commands(), new RuleChecks(parts, api), fields(), who);
  }

  private ScheduleSection schedules(Principal who, Set<String> addedWebhooks) {
    return new ScheduleSection(
        jobs.scheduleOrders(),
        fields(),
        new Submitter(who.name(), who.role().name(), UUID.randomUUID().toString()),
        addedWebhooks);
  }

  private UpdatePolicySection policies(Principal who) {
    return new UpdatePolicySection(parts, api.commands(), who);
  }

  private EntryFields fields() {
    return new EntryFields(parts.names().get());
  }

  private List<String> names(EntityTypeKey<?> key) {
    return new EntityNames(parts.journal(), key).all();
  }

  private static EntityClient asking(LiveFleet.Parts parts) {
    return new EntityClient(parts.entities(), parts.journal());
  }
}
