package io.mycelium.node.api.live;

import io.mycelium.actors.release.ReleaseActor;
import io.mycelium.api.ComponentId;
import io.mycelium.audit.proof.JournalProof;
import io.mycelium.audit.proof.SealedJournal;
import io.mycelium.audit.replay.PastRules;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.api.AuditException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.routes.FleetFile;
import io.mycelium.fleet.routes.FleetFile.WebhookEntry;
import io.mycelium.node.api.entity.EntityClient;
import io.mycelium.node.api.entity.KnownLog;
import io.mycelium.node.api.service.EntryFields;
import io.mycelium.node.apply.ApplyPlan;
import io.mycelium.node.apply.FleetFileControl;
import io.mycelium.node.apply.Section;
import io.mycelium.node.notify.WebhookSection;
import io.mycelium.node.notify.Webhooks;
import io.mycelium.node.setting.FleetSettingStore;
import io.mycelium.node.setting.SettingSection;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.runtime.event.Folding;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** Joins the sections of the fleet file. */
public record LiveFleetFile(
    KindPorts ports, FleetSettingStore settings, Webhooks webhooks, JournalProof log)
    implements FleetFileControl {
  private static final String SETTINGS = "settings";
  private static final String POLICIES = "update-policies";
  private static final String WEBHOOKS = "notify";

  /** Refuses a component that has never had a release. Blocks. */
  public static void requirePublished(NodeContext context, ComponentId component) {
    BooleanSupplier published = () -> !context.registry().log().releases(component).isEmpty();
    if (!published.getAsBoolean()
        && !(KnownLog.await(
                context.registry(), new EntityClient(context.entities(), context.journal()))
            && published.getAsBoolean())) {
      throw new ApiException(
          ApiError.NOT_FOUND,
          "component %s has no release; publish it first, or see 'mycelium get releases'"
              .formatted(component));
    }
  }

  @Override
  public FleetFile export(Principal who) {
    Map<String, Map<String, ?>> file = new HashMap<>();
    rules(who, Set.of(), Set.of()).forEach((name, section) -> file.put(name, section.stored()));
    file.put(POLICIES, policies(who).stored());
    file.put(SETTINGS, SettingSection.byScope(settings.latest().values()));
    file.put(WEBHOOKS, WebhookSection.entries(webhooks));
    return fileOf(file);
  }

  @Override
  public FleetFile export(Principal who, Instant time) {
    try (SealedJournal sealed = log.withSealed(time)) {
      return EntityClient.reading(
          () -> {
            boolean isRecent = time.isAfter(log.seals().current().sealedTime());
            return export(who, new PastRules(isRecent ? log.store() : sealed, time));
          });
    } catch (AuditException e) {
      throw new ApiException(ApiError.of(e.reason()), String.valueOf(e.getMessage()));
    }
  }

  /** Omits webhooks, whose past URLs are unknown; applying the file leaves them unchanged. */
  private FleetFile export(Principal who, PastRules past) {
    Map<String, Map<String, ?>> file = new HashMap<>();
    rules(who, Set.of(), Set.of())
        .forEach((name, section) -> file.put(name, entriesAt(past, section)));
    file.put(
        POLICIES,
        Section.byName(
            names(ReleaseActor.KEY), name -> UpdatePolicySection.entry(past.release(name))));
    file.put(SETTINGS, SettingSection.byScope(past.settings()));
    return fileOf(file);
  }

  private <E extends ApiRecord, V, S extends Folding<V, S>> Map<String, E> entriesAt(
      PastRules past, RuleSection<E, V, S> section) {
    return Section.byName(
        names(section.type().key()), name -> section.entry(past.state(section.type(), name)));
  }

  static FleetFile fileOf(Map<String, Map<String, ?>> sections) {
    return Records.read(Json.MAPPER.valueToTree(sections), FleetFile.class);
  }

  /** Settings, policies and webhooks go first, since new tasks depend on them. */
  @Override
  public ApplyPlan plan(FleetFile file, boolean prune, Principal who, BooleanSupplier connected) {
    Map<String, WebhookEntry> hooks = Objects.requireNonNullElse(file.webhooks(), Map.of());
    ApplyPlan plan =
        new ApplyPlan(prune, connected)
            .with(
                SETTINGS,
                new SettingSection(settings, who),
                SettingSection.entries(file.settings()))
            .with(POLICIES, policies(who), file.updatePolicies())
            .with(WEBHOOKS, new WebhookSection(webhooks, hooks, file.schedules(), who), hooks);
    rules(who, hooks.keySet(), file.services().keySet())
        .forEach((name, section) -> compare(plan, name, section, file));
    return plan;
  }

  private static <E extends ApiRecord> void compare(
      ApplyPlan plan, String name, RuleSection<E, ?, ?> section, FleetFile file) {
    var _ = plan.with(name, section, section.entriesOf(file));
  }

  /** The sections of the kinds of resource, by their names. */
  private Map<String, RuleSection<?, ?, ?>> rules(
      Principal who, Set<String> addedWebhooks, Set<String> services) {
    RuleSection.Request request =
        new RuleSection.Request(
            who, new EntryFields(ports.context().names().get()), addedWebhooks, services);
    Map<String, RuleSection<?, ?, ?>> sections = new LinkedHashMap<>();
    for (ResourceType type : ResourceTypes.ALL) {
      type.section(ports, request).ifPresent(section -> sections.put(type.kind().path(), section));
    }
    return sections;
  }

  private UpdatePolicySection policies(Principal who) {
    return new UpdatePolicySection(ports.context(), ports.fleet().commands(), who);
  }

  private List<String> names(EntityTypeKey<?> key) {
    return ports.asking().names(key).all();
  }
}
