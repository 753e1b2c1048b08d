package io.mycelium.node.api.task;

import io.mycelium.actors.agent.slot.IsolationPolicy;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.spore.CardFacts;
import io.mycelium.actors.task.body.NetworkTask;
import io.mycelium.actors.task.body.Work;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.audit.views.TaskLine;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.Traits;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.Protocol;
import io.mycelium.node.wiring.NodeContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes tasks and loads by the variables of the security policy. Unknown values are empty.
 *
 * @param isolation this node's settings
 */
public record PolicyFacts(
    ComponentRegistry registry,
    IsolationPolicy isolation,
    Supplier<NodeNames> names,
    Function<NodeId, Optional<CardFacts>> cards) {

  /** The facts as this node knows them. */
  public static PolicyFacts of(NodeContext context) {
    return new PolicyFacts(
        context.registry(), context.settings().isolation(), context.names(), context::facts);
  }

  /**
   * The checks of a task. Its versions are chosen later, so each component is checked with every
   * publisher and tier that its usable releases in the range have.
   */
  public List<Map<String, String>> ofTask(String id, NetworkTask body, String who, String role) {
    Work.Requirements where = body.work().requirements();
    Map<String, String> task = new TreeMap<>();
    task.put("action", "task");
    // The name of a component's principal ends with the id of the parent task.
    task.put("principal.name", who.replaceFirst("^(component:\\S+) .*", "$1"));
    task.put("principal.role", role.toLowerCase(Locale.ROOT));
    task.put("task.id", id);
    task.put("task.kind", TaskLine.kindOf(body));
    task.put("task.operation", body.work().operation());
    task.put("task.node", name(where.node()));
    task.put("task.zone", Objects.requireNonNullElse(where.zone(), ""));
    List<Map<String, String>> checks = new ArrayList<>();
    for (NetworkTask.Need need : body.loads()) {
      if (isPoliced(need.component())) {
        List<Traits> releases = releases(need).map(Release::traits).distinct().toList().reversed();
        if (releases.isEmpty()) {
          checks.add(with(task, need.component(), "", ""));
        }
        releases.stream()
            .map(
                release ->
                    with(
                        task,
                        need.component(),
                        release.publisher().hex(),
                        release.isolation().text()))
            .distinct()
            .forEach(checks::add);
      }
    }
    return checks;
  }

  /** The check of a load; {@code raised} is the tier that the instance asks for at least. */
  public List<Map<String, String>> ofLoad(Manifest manifest, Isolation raised, NodeId node) {
    if (!isPoliced(manifest.component())) {
      return List.of();
    }
    Optional<CardFacts> card = cards.apply(node);
    Map<String, String> load =
        Map.of(
            "action", "load",
            "component.version", manifest.version().toString(),
            "node.id", node.value(),
            "node.name", name(node),
            "node.zone", card.map(CardFacts::zone).orElse(""),
            "node.kind",
                card.map(known -> known.kind().isSclerotium() ? "sclerotium" : "rhizomorph")
                    .orElse(""));
    Isolation tier =
        isolation.choose(manifest.component(), manifest.isolation(), raised).isolation();
    return List.of(with(load, manifest.component(), manifest.publisher().hex(), tier.text()));
  }

  /** Whether the policy applies to a component. */
  public static boolean isPoliced(ComponentId component) {
    return !component.equals(Protocol.POLICY_ENGINE);
  }

  /** The usable bundles in a range, from the newest version down. */
  public Stream<Release> releases(NetworkTask.Need need) {
    return registry
        .log()
        .newestFirst(need.component())
        .filter(release -> release.isUsable() && need.range().contains(release.version()))
        .flatMap(Release::bundles);
  }

  private String name(@Nullable NodeId node) {
    return node == null ? "" : names.get().nameOfId().getOrDefault(node.value(), node.value());
  }

  private static Map<String, String> with(
      Map<String, String> common, ComponentId component, String publisher, String tier) {
    Map<String, String> facts = new TreeMap<>(common);
    facts.putAll(Map.of("component.name", component.value(), "publisher", publisher, "tier", tier));
    return facts;
  }
}
