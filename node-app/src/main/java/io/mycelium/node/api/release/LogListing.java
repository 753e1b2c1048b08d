package io.mycelium.node.api.release;

import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.api.ComponentId;
import io.mycelium.audit.views.ReleaseView;
import io.mycelium.audit.views.StatementView;
import io.mycelium.distribution.release.LogEntry;
import io.mycelium.distribution.release.Release;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.ListQuery;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.node.api.ListFilter;
import io.mycelium.node.api.entity.Listing;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lists releases or statements. A log may have too many to show at once, so only those of a page
 * are read, and a page has at most {@link ListQuery#MAX_LIMIT}.
 *
 * @param candidates the items that may pass a query, in order
 * @param shown gives the function that shows the items of one answer
 */
public record LogListing<T>(
    ResourceKind kind,
    Function<ListQuery, List<T>> candidates,
    Function<T, String> name,
    Supplier<Function<T, Resource>> shown)
    implements Listing {
  public static Listing ofReleases(ComponentRegistry registry, StatementTimes times) {
    Function<Release, String> name = release -> release.component() + "@" + release.version();
    return new LogListing<Release>(
        ResourceKind.RELEASES,
        query ->
            ReleaseView.inOrder(registry.log(), component -> mayPass(component, query)).stream()
                .filter(
                    release ->
                        mayPass(release, query) || name.apply(release).equals(query.cursor()))
                .toList(),
        name,
        () -> {
          LongFunction<@Nullable Instant> time = times.current();
          return release -> ReleaseView.of(release, registry.verified(), time);
        });
  }

  private static boolean mayPass(ComponentId component, ListQuery query) {
    return query.component().isEmpty()
        || query.component().equals(component.value())
        || query.cursor().startsWith(component.value());
  }

  private static boolean mayPass(Release release, ListQuery query) {
    return (query.component().isEmpty() || query.component().equals(release.component().value()))
        && (query.state().isEmpty() || query.state().equals(ReleaseView.state(release)));
  }

  public static Listing ofStatements(ComponentRegistry registry, StatementTimes times) {
    return new LogListing<LogEntry>(
        ResourceKind.STATEMENTS,
        _ -> registry.verified().entriesFrom(1),
        entry -> Long.toString(entry.index()),
        () -> {
          LongFunction<@Nullable Instant> time = times.current();
          return entry -> StatementView.of(entry, time.apply(entry.index()));
        });
  }

  @Override
  public List<Resource> list() {
    return page(kind, ListQuery.ALL).items();
  }

  @Override
  public ListPage page(ResourceKind asked, ListQuery query) {
    ListQuery limited = query.limit() == 0 ? query.withLimit(ListQuery.MAX_LIMIT) : query;
    return ListFilter.page(asked, candidates.apply(query), name, shown.get(), limited);
  }

  @Override
  public Optional<Resource> describe(String wanted) {
    return candidates.apply(ListQuery.ALL).stream()
        .filter(item -> name.apply(item).equals(wanted))
        .findFirst()
        .map(shown.get());
  }
}
