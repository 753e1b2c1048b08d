package io.mycelium.actors.keyvalue;

import io.mycelium.actors.event.Cause;
import io.mycelium.actors.event.Entities;
import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import java.time.Duration;

/**
 * Records that a component's state folder has had content on some node. The mark is the component's
 * key in a store of the core, and only the first attempt to set it is written.
 */
public final class StateFolderMark {
  /** The entity id of the store. */
  public static final String STORE = "core:state-folders";

  /** A late mark is as true as a timely one, so it has a writer that never restarts. */
  private static final KeyValueWriter WRITER =
      new KeyValueWriter(new NodeId("0".repeat(Digest.HEX_LENGTH)), 1);

  private static final Cause CAUSE = Cause.of("core:task", "put");
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final int TRIES = 12;

  private StateFolderMark() {}

  /** Sets the mark in the background. */
  public static void set(ComponentId component, Entities entities) {
    set(component, entities, TRIES);
  }

  private static void set(ComponentId component, Entities entities, int tries) {
    var _ =
        entities
            .<KeyValueCommand, KeyValueReply>ask(
                KeyValueActor.KEY,
                STORE,
                to -> new KeyValueCommand.Put(component.value(), new byte[0], 0, WRITER, CAUSE, to),
                PATIENCE)
            .whenComplete(
                (_, failure) -> {
                  if (failure != null && tries > 1) {
                    set(component, entities, tries - 1);
                  }
                });
  }
}
