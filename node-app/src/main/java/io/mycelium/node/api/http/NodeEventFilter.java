package io.mycelium.node.api.http;

import io.mycelium.fleet.api.FeedPage;
import io.mycelium.fleet.api.Resource;
import java.util.List;

/** Selects the events of one node: its own, those of its instances, and those that name it. */
final class NodeEventFilter {
  private NodeEventFilter() {}

  /** The page without other events; it may be empty while its {@code next} still advances. */
  static FeedPage apply(String node, FeedPage page) {
    if (node.isEmpty()) {
      return page;
    }
    List<Resource> kept =
        page.items().stream()
            .filter(
                event -> event.text("entity").contains(node) || event.text("event").contains(node))
            .toList();
    return new FeedPage(kept, page.next(), page.ended());
  }
}
