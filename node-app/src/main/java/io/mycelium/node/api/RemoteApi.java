package io.mycelium.node.api;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Resource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The ports beyond {@link FleetApi} for a client without a fleet directory.
 *
 * @param identity the fleet's id, root key and certificate authority
 * @param lastCopies lists the data that only one node has
 */
public record RemoteApi(
    Supplier<Resource> identity,
    TokenControl tokens,
    BundleControl bundles,
    Function<NodeId, Resource> lastCopies) {
  /** Manages the API's tokens. */
  public interface TokenControl {
    /** The valid tokens. */
    List<Principal> list();

    /** Creates a token; the result has its text. */
    Outcome create(Principal owner, Principal who);

    /** Revokes a token. */
    Outcome revoke(String name, Principal who);
  }

  /** Receives, copies and returns the bundles of releases. */
  public interface BundleControl {
    /** Writes a part of an upload; a part may be sent again. */
    Outcome upload(String upload, long offset, byte[] part);

    /** Deletes an upload. */
    Outcome discard(String upload);

    /** Verifies an upload and stores it as a release's bundle. Repeat it until it is done. */
    Outcome store(String upload, ComponentId component, Version version);

    /** Gets a bundle onto this machine and, if wanted, another. Repeat it until it is done. */
    Outcome copy(ComponentId component, Version version, boolean second, Principal who);

    /** A chunk of a bundle that this node has. */
    Optional<byte[]> chunk(ComponentId component, Version version, long index, Principal who);
  }
}
