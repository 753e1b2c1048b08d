package io.mycelium.services.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.Members;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import io.mycelium.support.Fields;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The operations on overlay networks. They change the declarations in the fleet's store, and ask
 * each node's {@link OverlayAgent} for its plan and its state.
 */
public final class NetworkManagerService {
  private static final Duration SETTLE_LIMIT = Duration.ofSeconds(90);
  private static final Duration POLL = Duration.ofMillis(250);

  /** One revert may be the work of a busy peer. */
  private static final long MAX_REVERTS = 2;

  private final ComponentContext context;
  private final TaskContext task;
  private final OverlayStore store;
  private final AgentCalls agents;

  NetworkManagerService(ComponentContext context, TaskContext task) {
    this.context = context;
    this.task = task;
    store = new OverlayStore(context.keyValue());
    agents = new AgentCalls(context);
  }

  Map<String, Object> list() {
    return Map.of("overlays", store.overlays().values().stream().map(Overlay::fields).toList());
  }

  /** What {@link #apply} would change in the declaration and on each node. */
  Map<String, Object> plan(Fields input) throws InterruptedException {
    Map<String, Overlay> declared = store.overlays();
    Overlay overlay = Overlay.requested(input, declared);
    Overlay before = declared.get(overlay.name());
    Map<NodeId, Fields> plans = plans(overlay, before == null);
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("overlay", overlay.fields());
    result.put("expected", before == null ? 0 : before.revision());
    result.put("changes", overlay.changesFrom(before));
    result.put("nodes", grouped(plans));
    result.put("skipped", skipped(plans.keySet()));
    return result;
  }

  /** Stores a declaration that no node objects to, and waits until the nodes have applied it. */
  Map<String, Object> apply(Fields input) throws InterruptedException {
    Map<String, Overlay> planned = store.overlays();
    Overlay overlay = Overlay.requested(input, planned);
    String name = overlay.name();
    Overlay before = planned.get(name);
    Long revision = before == null ? 0 : before.revision();
    Object expected = input.values().getOrDefault("expected", revision);
    // An earlier attempt of this task may have stored it already.
    if (!revision.equals(expected) && !overlay.equals(before)) {
      throw new IllegalArgumentException(
          "the plan was for revision %s, but '%s' is at revision %d: plan again"
              .formatted(expected, name, revision));
    }
    Map<NodeId, Fields> plans = plans(overlay, before == null);
    overlay.changesFrom(before).forEach(task::log);
    grouped(plans).forEach(group -> task.log(new String(Json.bytes(group), UTF_8)));
    Set<NodeId> awaited = before == null ? plans.keySet() : inState(name, "up");
    store.changeOverlays(
        declared -> {
          if (!declared.equals(planned)) {
            throw new IllegalStateException("the overlays have changed meanwhile: try again");
          }
          declared.put(name, overlay);
        });
    return settled(overlay, awaited);
  }

  /** Has each node replace its key; those that are away do so when they return. */
  Map<String, Object> rotate(String name) throws InterruptedException {
    String rotation = task.task().value();
    Set<NodeId> awaited = inState(name, "up");
    Map<String, Overlay> after =
        store.changeOverlays(
            declared -> {
              if (!named(name, declared).rotation().equals(rotation)) {
                declared.put(name, named(name, declared).revised(rotation));
              }
            });
    return settled(named(name, after), awaited);
  }

  Map<String, Object> status(String name) throws InterruptedException {
    return shown(named(name, store.overlays()), states(name));
  }

  Map<String, Object> remove(String name) throws InterruptedException {
    Set<NodeId> awaited = required(states(name)).keySet();
    store.changeOverlays(
        declared -> {
          if (task.attempt() == 1) {
            named(name, declared);
          }
          declared.remove(name);
        });
    await(name, awaited, () -> state -> state.printed("state").equals("absent"));
    store.changeMembers(name, _ -> new Allocation(Map.of()));
    return new TreeMap<>(Map.of("removed", name, "skipped", skipped(awaited)));
  }

  private static Overlay named(String name, Map<String, Overlay> declared) {
    Overlay overlay = declared.get(name);
    if (overlay == null) {
      throw new IllegalArgumentException(
          "there is no overlay '%s'; the fleet has %s".formatted(name, declared.keySet()));
    }
    return overlay;
  }

  /**
   * The steps or the problem of each node that answers. A problem refuses a new overlay, but a
   * change only if that node is up: one that can't join must not keep the others' ports open.
   */
  private Map<NodeId, Fields> plans(Overlay overlay, boolean isNew) throws InterruptedException {
    Map<NodeId, Fields> plans = required(agents.callAll(AgentCalls.PLAN, overlay.fields()));
    Set<NodeId> deciding = isNew ? plans.keySet() : inState(overlay.name(), "up");
    Set<String> machines = new HashSet<>();
    plans.forEach(
        (node, plan) -> {
          if (!deciding.contains(node)) {
            return;
          }
          String problem =
              machines.add(host(node))
                  ? plan.printed("problem")
                  : "several nodes run network.serve here; select one node of each machine";
          if (!problem.isEmpty()) {
            throw new IllegalArgumentException(
                "%s: %s. Nothing was changed".formatted(host(node), problem));
          }
        });
    return plans;
  }

  private static Map<NodeId, Fields> required(Map<NodeId, Fields> answers) {
    if (answers.isEmpty()) {
      throw new IllegalStateException(
          "no node runs network.serve: mycelium resident add overlays --component network-services"
              + " --operation network.serve --on all"
              + " --requires wireguard,nftables,iproute2,net-admin");
    }
    return answers;
  }

  private Set<NodeId> inState(String name, String state) throws InterruptedException {
    Map<NodeId, Fields> states = states(name);
    states.values().removeIf(each -> !each.printed("state").equals(state));
    return states.keySet();
  }

  private List<Map<String, @Nullable Object>> grouped(Map<NodeId, Fields> plans) {
    Map<Fields, Set<String>> hosts = new LinkedHashMap<>();
    plans.forEach(
        (node, plan) -> hosts.computeIfAbsent(plan, _ -> new TreeSet<>()).add(host(node)));
    List<Map<String, @Nullable Object>> groups = new ArrayList<>();
    hosts.forEach(
        (plan, alike) -> {
          Map<String, @Nullable Object> group = new TreeMap<>(plan.values());
          group.put("hosts", alike);
          groups.add(group);
        });
    return groups;
  }

  private Map<NodeId, Fields> states(String name) throws InterruptedException {
    return agents.callAll(AgentCalls.STATUS, Map.of("name", name));
  }

  /** Waits until these nodes are up with this revision, and all know each other's keys. */
  private Map<String, Object> settled(Overlay overlay, Set<NodeId> nodes)
      throws InterruptedException {
    Supplier<Predicate<Fields>> isUp =
        () -> {
          String members;
          try {
            members = store.members(overlay.name()).digest();
          } catch (UncheckedIOException e) {
            return _ -> false;
          }
          return state -> {
            if (!(state.values().get("revision") instanceof Long at) || at < overlay.revision()) {
              return false;
            }
            if (state.values().get("reverts") instanceof Long reverts && reverts >= MAX_REVERTS) {
              throw new IllegalStateException(
                  "a node has reverted '%s': %s. Run network.remove, and choose another subnet"
                      .formatted(overlay.name(), state.printed("problem")));
            }
            return state.printed("members").equals(members);
          };
        };
    return shown(overlay, await(overlay.name(), nodes, isUp));
  }

  private Map<NodeId, Fields> await(
      String name, Set<NodeId> nodes, Supplier<Predicate<Fields>> goal)
      throws InterruptedException {
    long end = System.nanoTime() + SETTLE_LIMIT.toNanos();
    while (true) {
      Map<NodeId, Fields> states = states(name);
      Predicate<Fields> done = goal.get();
      Map<String, String> waiting = new TreeMap<>();
      for (NodeId node : nodes) {
        Fields state = states.getOrDefault(node, Fields.of(Map.of("state", "no answer")));
        if (!done.test(state)) {
          waiting.put(
              host(node), (state.printed("state") + " " + state.printed("problem")).strip());
        }
      }
      if (waiting.isEmpty()) {
        return states;
      }
      task.progress(1 - (double) waiting.size() / nodes.size(), "waiting for " + waiting);
      if (System.nanoTime() - end > 0 || task.awaitCancelled(POLL)) {
        throw new IllegalStateException(
            "the change of '%s' is stored, but these nodes have not applied it yet: %s"
                .formatted(name, waiting));
      }
    }
  }

  private Map<String, Object> shown(Overlay overlay, Map<NodeId, Fields> states) {
    List<Map<String, @Nullable Object>> nodes = new ArrayList<>();
    states.forEach(
        (node, state) -> {
          Map<String, @Nullable Object> line = new LinkedHashMap<>();
          line.put("host", host(node));
          line.put("node", node.shortForm());
          line.putAll(state.values());
          line.remove("members");
          nodes.add(line);
        });
    nodes.sort(Comparator.comparing(line -> String.valueOf(line.get("host"))));
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("overlay", overlay.fields());
    result.put("nodes", nodes);
    result.put("skipped", skipped(states.keySet()));
    return result;
  }

  /** The hosts of the nodes that don't run {@code network.serve}, or did not answer. */
  private List<String> skipped(Set<NodeId> answered) {
    return context.members().all().stream()
        .map(Members.Member::node)
        .filter(node -> !answered.contains(node))
        .map(this::host)
        .sorted()
        .toList();
  }

  private String host(NodeId node) {
    return context.endpoints().host(node).orElse(node.shortForm());
  }
}
