package io.mycelium.machine.warden;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.fleet.api.Access;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiRecord;
import io.mycelium.fleet.routes.Body;
import io.mycelium.fleet.routes.MachinesApi;
import io.mycelium.fleet.routes.Operation;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.WardenKey;
import java.util.List;

/**
 * A warden's attestation of a death, as it is sent to the nodes of other machines.
 *
 * @param wardenKey the public key that signed it
 */
public record DeathNotice(ControlLine.Dead dead, byte[] wardenKey) {
  /** The route that takes the notice. */
  public static final Operation<DeathNotice, DeathAccepted> REPORT =
      MachinesApi.API
          .post(
              "/v1/deaths",
              "reportDeath",
              Body.json(DeathAccepted.class),
              "Takes the notice of a node's death; sent and signed by that node's warden")
          .needs(Access.PUBLIC)
          .takes(Body.json(DeathNotice.class), MachinesApi.MAX_BYTES)
          .fails(ApiError.INVALID, ApiError.FORBIDDEN);

  /** The answer to a valid notice. */
  public record DeathAccepted(boolean accepted) implements ApiRecord {}

  /** Whether the notice is signed by the warden that the roster lists for the dead node. */
  public boolean isValid(String fleet, List<FleetMember> roster) {
    String keyId = Digest.of(wardenKey).hex();
    return roster.stream()
            .anyMatch(member -> member.id().equals(dead.node()) && member.warden().equals(keyId))
        && WardenKey.hasSigned(
            PublicKeySet.decode(wardenKey), dead.statement(fleet), dead.signature());
  }

  /** How the roster names the key of a warden. */
  public static String keyId(PublicKeySet key) {
    return Digest.of(key.encoded()).hex();
  }
}
