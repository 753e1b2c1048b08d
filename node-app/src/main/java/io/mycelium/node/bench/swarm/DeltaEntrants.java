package io.mycelium.node.bench.swarm;

import io.mycelium.distribution.source.PieceFile;
import io.mycelium.node.bench.LargeBundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Ours and rivals that bring a new version to a host that has an old one: the first host is a
 * server, the second wants it.
 *
 * @param entrants what they have in common with others; their bundle is the new version
 * @param old the old version
 * @param address of the server
 */
record DeltaEntrants(Entrants entrants, LargeBundle old, String address) {
  static final int HOSTS = 2;
  static final String ZSYNC = "zsync";
  static final String ZCHUNK = "zchunk";
  static final String CASYNC = "casync";
  static final String RSYNC = "rsync";

  /** Makes the old version, and puts the list of its pieces beside the new one. */
  static DeltaEntrants of(Course course, Path home, int megabytes) throws IOException {
    Entrants entrants = course.entrants();
    PieceFile.write(entrants.bundle().file());
    LargeBundle old =
        LargeBundle.createEdited(home, entrants.bundle().folder().resolve("old"), megabytes);
    // Each race needs the memory.
    Files.delete(old.ballast());
    Files.delete(entrants.bundle().ballast());
    return new DeltaEntrants(entrants, old, course.hosts().address(0));
  }

  Entrant ours() {
    return new Entrant(
        Entrants.OURS,
        HOSTS,
        1,
        (host, at) ->
            host == 0
                ? entrants.webServer(at)
                : entrants.peer(
                    host,
                    HOSTS,
                    at,
                    List.of(
                        "--old",
                        old.folder().toString(),
                        "--trusts",
                        "http://%s:7079/".formatted(address))));
  }

  Entrant rival(String name) {
    return new Entrant(
        name,
        HOSTS,
        1,
        (host, at) ->
            host == 0
                ? new Part.Program(
                    entrants.script("delta-server.sh"),
                    name,
                    entrants.bundle().file().toString(),
                    entrants.home(0).toString(),
                    at)
                : new Part.Program(
                    entrants.script("delta-client.sh"),
                    name,
                    old.file().toString(),
                    entrants.home(host).toString()));
  }
}
