package io.mycelium.runtime.exec;

import io.mycelium.api.ComponentId;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Decides which offers of a machine programs can get now. A dead file server blocks every call on
 * its files, so each offer is inspected on a thread of its own, one inspection at a time.
 */
final class HostOffers {
  static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);

  /** The result of an inspection; without a problem, the offer is sound by itself. */
  record Found(HostOffer offer, List<HostOffer.Part> parts, String problem) {
    /** Where the offer's own path leads. */
    HostPath path() {
      return parts.getFirst().found();
    }
  }

  /** An inspection; {@code answered} completes with false when its time is over. */
  private record Inspection(CompletableFuture<?> ended, CompletableFuture<Boolean> answered) {}

  private final List<HostOffer> offers;
  private final Function<HostOffer, Found> inspect;
  private final Duration limit;
  private final Map<HostOffer, Inspection> inspections = new HashMap<>();
  private final Map<HostOffer, Found> latest = new ConcurrentHashMap<>();

  HostOffers(List<HostOffer> offers, Function<HostOffer, Found> inspect, Duration limit) {
    this.offers = offers;
    this.inspect = inspect;
    this.limit = limit;
  }

  /** For each offer, why no program can get it; empty if one can. Blocks up to the limit. */
  Map<HostOffer, String> problems() {
    Map<HostOffer, CompletableFuture<Boolean>> answers = new LinkedHashMap<>();
    offers.forEach(offer -> answers.put(offer, answered(offer)));
    CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new)).join();
    Map<HostOffer, String> problems = new LinkedHashMap<>();
    answers.forEach(
        (offer, answered) ->
            problems.put(
                offer, answered.join() ? problem(found(offer), latest.values()) : silence(offer)));
    return problems;
  }

  /** The sound offer that a program asks for. Blocks up to the limit. */
  Found require(HostOffer.Kind kind, String name, ComponentId program) throws AttemptException {
    String wanted = kind.capability(name, program);
    HostOffer offer =
        offers.stream()
            .filter(each -> each.capabilities().contains(wanted))
            .findFirst()
            .orElseThrow(
                () ->
                    AttemptException.notStarted(
                        "the node does not offer '%s': %s"
                            .formatted(name, HostOffer.remedyFor(wanted).orElseThrow())));
    if (!answered(offer).join()) {
      throw AttemptException.notStarted(silence(offer));
    }
    Found found = found(offer);
    String problem = problem(found, latest.values());
    if (!problem.isEmpty()) {
      throw AttemptException.notStarted(problem);
    }
    return found;
  }

  private Found found(HostOffer offer) {
    return Objects.requireNonNull(latest.get(offer));
  }

  private synchronized CompletableFuture<Boolean> answered(HostOffer offer) {
    Inspection last = inspections.get(offer);
    if (last == null || last.ended().isDone()) {
      CompletableFuture<?> ended =
          CompletableFuture.runAsync(
              () -> latest.put(offer, inspect.apply(offer)),
              Thread.ofPlatform().daemon().name("offer-" + offer.name())::start);
      last =
          new Inspection(
              ended,
              ended
                  .thenApply(_ -> true)
                  .completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS));
      inspections.put(offer, last);
    }
    return last.answered();
  }

  private String silence(HostOffer offer) {
    return "%s has not answered for %d s: bring its file server back, or correct %s"
        .formatted(offer.path(), limit.toSeconds(), offer.setting());
  }

  /** A program could replace a part of the inner path with a link to any file of the machine. */
  private static String problem(Found own, Collection<Found> all) {
    if (!own.problem().isEmpty()) {
      return own.problem();
    }
    for (Found other : all) {
      if (isInside(own, other)) {
        return other.offer().nesting(own.offer().setting());
      }
      if (isInside(other, own)) {
        return own.offer().nesting(other.offer().setting());
      }
    }
    return "";
  }

  private static boolean isInside(Found inner, Found outer) {
    return outer.offer().writable()
        && inner.parts().stream().anyMatch(part -> part.found().leadsThrough(outer.path()));
  }
}
