package io.mycelium.storage.replication;

import io.mycelium.api.NodeId;
import io.mycelium.storage.volume.Claim;
import io.mycelium.storage.volume.Names;
import io.mycelium.storage.volume.VolumeException;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Who opens a volume, as its export name says: {@code VOLUME} or {@code VOLUME/GENERATION/USER}.
 *
 * @param user empty if it gave none
 * @param node that of its gateway
 */
record Client(String volume, long generation, String user, NodeId node) {
  private static final Pattern EXPORT =
      Pattern.compile("([^/]*)(?:/(\\d{1,18})/(\\P{Cntrl}{1,200}))?");

  static Client of(String export, NodeId node) {
    Matcher parts = EXPORT.matcher(export);
    if (!parts.matches()) {
      throw new VolumeException(
          VolumeException.Reason.INVALID,
          "the export name '%.80s' must be VOLUME or VOLUME/GENERATION/USER".formatted(export));
    }
    String volume = Names.checked(parts.group(1).toLowerCase(Locale.ROOT));
    return parts.group(2) == null
        ? new Client(volume, 0, "", node)
        : new Client(volume, Long.parseLong(parts.group(2)), parts.group(3), node);
  }

  /** Names an anonymous client after its connection, so that no other can pass for it. */
  Client identified() {
    String connection = UUID.randomUUID().toString().substring(0, 8);
    return user.isEmpty()
        ? new Client(volume, 0, "%s (%s)".formatted(claim().user(), connection), node)
        : this;
  }

  String export() {
    return "%s/%d/%s".formatted(volume, generation, user);
  }

  Claim claim() {
    return new Claim(
        user.isEmpty() ? "an NBD client on " + node : user, generation, Claim.State.CONNECTED, "");
  }

  /** Only a machine that migrates has two connections: one from each node. */
  boolean mayShareWith(Client other) {
    return claim().equals(other.claim()) && !node.equals(other.node);
  }
}
