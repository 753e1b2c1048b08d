package io.mycelium.host;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.host.HostException.Reason;
import io.mycelium.runtime.services.ServiceExchange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The requests that the application has leases of, or had within the grace. Thread-safe. */
final class Uses {
  /** The collaborators of a use. */
  record Parts(
      HostSettings settings,
      NodeId node,
      FollowedLog log,
      KeptVersions kept,
      Instances instances,
      ServiceExchange services) {
    SequencedMap<ComponentId, Version> select(
        Request request, Function<ComponentId, UpdatePolicy> policy) {
      return new Selector(log.require(), node, kept.of(request), policy).select(request);
    }

    /** The release may have been published since the last refresh. */
    SequencedMap<ComponentId, Version> selectOrRefresh(Request request) {
      try {
        return select(request, _ -> settings.updates());
      } catch (HostException none) {
        try {
          var _ = Threads.await(log.refresh(), "the release log");
        } catch (HostException e) {
          throw new HostException(
              none.reason() == Reason.WITHDRAWN ? none.reason() : e.reason(),
              "%s. The log can't be refreshed: %s".formatted(none.getMessage(), e.getMessage()),
              e);
        }
        return select(request, _ -> settings.updates());
      }
    }
  }

  /** A request as the application has spelled it, so that a known one needs no parsing. */
  private record Spelling(String component, String range) {}

  private final Parts parts;
  private final Map<Spelling, Use> bySpelling = new ConcurrentHashMap<>();
  private final Map<Request, Use> byRequest = new ConcurrentHashMap<>();

  Uses(Parts parts) {
    this.parts = parts;
  }

  /** Counts a user, who must leave again. */
  Use enter(String component, String range) {
    Spelling spelling = new Spelling(component, range);
    Use known = bySpelling.get(spelling);
    if (known != null && known.enter()) {
      return known;
    }
    Use use = enter(Request.parse(component, range));
    bySpelling.put(spelling, use);
    return use;
  }

  private Use enter(Request request) {
    while (true) {
      Use use = byRequest.computeIfAbsent(request, _ -> new Use(request, parts));
      if (use.enter()) {
        return use;
      }
      byRequest.remove(request, use);
    }
  }

  /** Updates a component in all requests that have used it; throws the first failure. Blocks. */
  void update(ComponentId component) {
    if (parts.log().releases().log().filter(log -> log.releases(component).isEmpty()).isPresent()) {
      throw new HostException(
          Reason.NOT_FOUND,
          "the release log has no component '%s': check its name".formatted(component));
    }
    List<HostException> failures = new ArrayList<>();
    for (Request request : parts.kept().using(component)) {
      Use use = enter(request);
      try {
        use.update(component);
      } catch (HostException e) {
        // A range that was used once, and has nothing left, is no failure of the update.
        if (e.reason() != Reason.WITHDRAWN || use.users() > 1) {
          failures.add(e);
        }
      } finally {
        use.leave();
      }
    }
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
  }

  /** Completes when all uses have followed the log, or failed to. */
  CompletableFuture<?> followLog() {
    return CompletableFuture.allOf(
        byRequest.values().stream().map(Use::followLog).toArray(CompletableFuture<?>[]::new));
  }

  /** Ends the direct calls and the graces whose time is over. */
  void sweep() {
    parts.services().interruptOverdue();
    long now = System.nanoTime();
    byRequest.values().forEach(use -> use.sweep(now));
    byRequest.values().removeIf(Use::isRetired);
    bySpelling.values().removeIf(Use::isRetired);
  }

  void close() {
    byRequest.values().forEach(use -> use.end(Instances.CLOSING));
  }
}
