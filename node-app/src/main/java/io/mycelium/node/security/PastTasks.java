package io.mycelium.node.security;

import io.mycelium.actors.event.TaskOrigin;
import io.mycelium.actors.task.TaskActor;
import io.mycelium.actors.task.TaskEvent;
import io.mycelium.actors.task.body.Scheduling;
import io.mycelium.api.Audit;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.api.Role;
import io.mycelium.node.api.FleetQueries;
import io.mycelium.node.api.task.PolicyFacts;
import io.mycelium.persistence.JournalReader;
import io.mycelium.persistence.StoredRow;
import io.mycelium.runtime.lifecycle.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The listed tasks, newest first, with the checks that a policy would have made. The log has no
 * roles, so those of today's tokens are used; the same goes for nodes and releases.
 */
public record PastTasks(
    FleetQueries queries,
    JournalReader journal,
    PolicyFacts facts,
    Supplier<List<Principal>> tokens) {

  /** A page fits into a frame of the process tier. */
  private static final int PAGE = 25;

  /** Enough to reach the first attempt that ran. */
  private static final int EVENTS = 8 + Scheduling.MAX_AFTER;

  /** The page at a cursor, which is empty for the first. */
  public Audit.TaskPage page(String cursor) {
    ListPage page =
        queries.page(ResourceKind.TASKS, new ListQuery("", "", "", null, null, true, PAGE, cursor));
    List<Principal> known = tokens.get();
    return new Audit.TaskPage(
        page.items().stream().map(item -> task(item.name(), known)).toList(), page.next());
  }

  private Audit.PastTask task(String id, List<Principal> known) {
    List<Map<String, String>> checks = new ArrayList<>();
    String principal = "";
    for (StoredRow row : journal.events(TaskActor.KEY.name() + "|" + id, 1, EVENTS, EVENTS)) {
      TaskEvent event = TaskActor.EVENTS.decode(row.envelope().payload());
      if (event instanceof TaskEvent.Submitted submitted) {
        principal = submitted.cause().principal();
        // The policy is asked about a resident or service when it is added, not about its tasks.
        if (!(TaskOrigin.of(submitted.task(), submitted.cause()) instanceof TaskOrigin.Endless)) {
          checks.addAll(facts.ofTask(id, submitted.body(), principal, role(principal, known)));
        }
      } else if (event instanceof TaskEvent.Running running) {
        for (Lease lease : running.leases()) {
          facts
              .registry()
              .manifest(lease.component(), lease.version())
              .ifPresent(
                  is -> checks.addAll(facts.ofLoad(is.manifest(), Isolation.LAYER, lease.node())));
        }
        break;
      }
    }
    return new Audit.PastTask(id, principal, checks);
  }

  private static String role(String principal, List<Principal> known) {
    return principal.startsWith("component:")
        ? Role.OPERATOR.name()
        : known.stream()
            .filter(token -> token.name().equals(principal))
            .map(token -> token.role().name())
            .findFirst()
            .orElse("");
  }
}
