package io.mycelium.benchmarks.swarm;

import io.mycelium.benchmarks.fixture.LargeBundle;
import io.mycelium.distribution.source.PieceFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The candidates that bring a new version to a host that has an old one: the first host is a
 * server, the second wants it.
 *
 * @param entrants the general candidates; their bundle is the new version
 * @param old the old version
 * @param address of the server
 */
record DeltaCandidates(Candidates entrants, LargeBundle old, String address) {
  static final int HOSTS = 2;
  static final String ZSYNC = "zsync";
  static final String ZCHUNK = "zchunk";
  static final String CASYNC = "casync";
  static final String RSYNC = "rsync";

  /** Makes the old version, and puts the list of its pieces beside the new one. */
  static DeltaCandidates of(Scenario course, Path home, int megabytes) throws IOException {
    Candidates entrants = course.entrants();
    PieceFile.write(entrants.bundle().file());
    LargeBundle old =
        LargeBundle.createEdited(home, entrants.bundle().folder().resolve("old"), megabytes);
    // Each race needs the memory.
    Files.delete(old.ballast());
    Files.delete(entrants.bundle().ballast());
    return new DeltaCandidates(entrants, old, course.hosts().address(0));
  }

  Candidate ours() {
    return new Candidate(
        Candidates.OURS,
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

  Candidate rival(String name) {
    return new Candidate(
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
