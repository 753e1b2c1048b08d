package io.mycelium.cli.client;

import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.NodesApi;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.journal.RestoreHold;
import io.mycelium.machine.warden.WardenState;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLHandshakeException;

/** The token of a command, and the certificate authority that verifies the nodes that get it. */
final class ApiCredentials {
  private final FleetOptions fleet;
  private boolean allowsMachineToken;

  ApiCredentials(FleetOptions fleet) {
    this.fleet = fleet;
  }

  void allowMachineToken() {
    allowsMachineToken = true;
  }

  /** The token in MYCELIUM_TOKEN, the context or the directory. */
  String token() {
    return TokenText.ofEnvironment()
        .or(() -> fleet.context().map(Context::token))
        .orElseGet(this::tokenOfDirectory);
  }

  private String tokenOfDirectory() {
    FleetDirectory here =
        fleet
            .directory()
            .orElseThrow(
                () ->
                    new RefusedException(
                        "a token is needed: set MYCELIUM_TOKEN; there is no fleet in %s to take one from"
                            .formatted(fleet.data())));
    // The directory's token may have been revoked by an event that the restore has lost.
    if (fleet.url().isEmpty() && Files.exists(RestoreHold.marker(here))) {
      Optional<WardenState> warden = WardenState.read(here.root());
      if (warden.isPresent()) {
        return warden.get().machineToken();
      }
    }
    return DirectoryAccess.token(here, allowsMachineToken && fleet.url().isEmpty());
  }

  /** The digest of the fleet's own authority; empty if it is not known here. */
  String ownAuthority() {
    return fleet
        .context()
        .map(Context::caDigest)
        .or(() -> fleet.directory().flatMap(DirectoryAccess::caDigest))
        .orElse("");
  }

  /** The digest for the addresses that the options name; empty for the system's list. */
  String authority() {
    return fleet.context().map(Context::caDigest).orElseGet(this::authorityWithoutContext);
  }

  /** A fleet on one machine may be behind a proxy, whose certificate the system verifies. */
  private String authorityWithoutContext() {
    return fleet.isSecure()
        ? fleet
            .directory()
            .flatMap(DirectoryAccess::caDigest)
            .filter(pin -> isServedBy(fleet.url().orElseThrow(), pin))
            .orElse("")
        : "";
  }

  private static boolean isServedBy(URI url, String authority) {
    try {
      return ApiClient.ofAny(List.of(url), "none", authority)
          .json(NodesApi.GET_LIVENESS.at())
          .isObject();
    } catch (RefusedException e) {
      return !(e.getCause() instanceof SSLHandshakeException);
    }
  }
}
