package io.mycelium.node.boot;

import io.mycelium.actors.extension.Extensions;
import io.mycelium.api.KeyValueStore;
import io.mycelium.audit.setting.SettingChange;
import io.mycelium.audit.setting.SettingLog;
import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.extension.Extension;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.node.api.live.LiveFleetFile;
import io.mycelium.node.setting.FleetSettingStore;
import io.mycelium.node.setting.LiveSettings;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.JournalUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the live settings to the journal and to the watch on their store. */
final class SettingWiring {
  private static final Logger LOG = LoggerFactory.getLogger(SettingWiring.class);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  private final NodeContext context;
  private final SettingLog log;
  private final LiveSettings live;

  /** Reads the stored settings, so that no component starts without them. */
  SettingWiring(NodeContext context) {
    this.context = context;
    this.log = new SettingLog(context.journal());
    this.live = context.live();
    Duration startLimit = context.settings().startLimit();
    Deadline deadline = Deadline.after(startLimit);
    while (!read()) {
      if (deadline.isOver()) {
        throw new WardenException(
            "the node could not read the live settings from the journal within %s (mycelium.start-limit)"
                .formatted(startLimit));
      }
      Deadline.pauseUnlessInterrupted(RETRY_AFTER);
    }
  }

  /** Follows changes from now on; the shard regions must have started. */
  FleetSettingStore start() {
    Function<String, KeyValueStore> store = who -> context.store(SettingChange.STORE, who);
    var _ =
        store
            .apply("node:" + context.node())
            .watch(
                SettingChange.KEY,
                change -> context.blocking().execute(() -> catchUp(change.version())));
    return new FleetSettingStore(
        log,
        live,
        new FleetSettingStore.Fleet(
            store,
            context.names(),
            component -> {
              LiveFleetFile.requirePublished(context, component);
              return Extensions.of(context.registry().log(), component)
                  .map(Extension::settings)
                  .orElse(List.of());
            }));
  }

  private void catchUp(long revision) {
    while (!Thread.currentThread().isInterrupted() && !(read() && live.revision() >= revision)) {
      Deadline.pauseUnlessInterrupted(RETRY_AFTER);
    }
  }

  private boolean read() {
    try {
      live.use(log.latest());
      return true;
    } catch (JournalUnavailableException e) {
      LOG.debug("the live settings can't be read yet: {}", e.getMessage());
      return false;
    }
  }
}
