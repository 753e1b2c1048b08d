package io.mycelium.cli.client;

import io.mycelium.cluster.IdentityFiles;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.client.AuthorityPin;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.warden.WardenState;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The tokens with which a command on a machine of the fleet uses the API. */
public final class DirectoryAccess {
  private DirectoryAccess() {}

  /** A client of the directory's ready nodes, with the machine's own token. */
  public static ApiClient asMachine(Path data) {
    Optional<WardenState> state = WardenState.read(data);
    List<URI> ready =
        state.stream()
            .flatMap(known -> known.nodes().stream())
            .filter(node -> node.isRunning() && node.isReady())
            .map(node -> URI.create(node.http()))
            .toList();
    if (ready.isEmpty()) {
      throw new RefusedException("no node is ready in " + data);
    }
    return ApiClient.ofAny(ready, state.orElseThrow().machineToken());
  }

  /** The fleet's directory; refused if there is none. */
  public static FleetDirectory open(Path data) {
    return FleetDirectory.open(data)
        .orElseThrow(() -> new RefusedException("there is no fleet in " + data));
  }

  /** The digest of a directory's certificate authority. */
  public static Optional<String> caDigest(FleetDirectory directory) {
    try {
      return Optional.of(
          AuthorityPin.digestOf(
              IdentityFiles.loadAuthorityCertificate(directory.root().resolve("authority"))));
    } catch (IOException e) {
      // 'doctor' reports a damaged directory.
      return Optional.empty();
    }
  }

  /** Refuses the directory of a worker. */
  public static void requireApi(FleetDirectory here) {
    if (here.isWorker()) {
      String url =
          here.nodeNames().stream()
              .flatMap(name -> FleetMember.readCopy(here.node(name)).stream())
              .filter(FleetMember::takesWorkers)
              .map(FleetMember::api)
              .findFirst()
              .orElse("URL");
      throw new RefusedException(
          "%s belongs to a worker, which has no API and no tokens; run the command on a member of the fleet, or create a token there, run 'mycelium login %s --token-file FILE --ca-file %s' here, and leave --data out"
              .formatted(here.root(), url, here.authority().resolve("authority.crt")));
    }
  }

  /**
   * The founder's token. A machine that has joined has none; a login to its fleet supplies one.
   *
   * @param orOfMachine whether the machine's own token will do
   */
  static String token(FleetDirectory here, boolean orOfMachine) {
    try {
      return here.client().token();
    } catch (WardenException e) {
      return Contexts.ofUser().all().stream()
          .filter(each -> each.root().equals(here.rootPublicKey()))
          .map(Context::token)
          .findFirst()
          .or(
              () ->
                  WardenState.read(here.root())
                      .filter(_ -> orOfMachine)
                      .map(WardenState::machineToken))
          .orElseThrow(() -> e);
    }
  }
}
