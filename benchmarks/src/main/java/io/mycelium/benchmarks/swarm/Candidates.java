package io.mycelium.benchmarks.swarm;

import io.mycelium.benchmarks.fixture.LargeBundle;
import io.mycelium.cli.startup.RunFailedException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Creates the candidates, Mycelium and its rivals, for one bundle.
 *
 * @param rivals the folder with the scripts that run rivals
 * @param bundle the bundle that all hosts fetch
 * @param folder the folder for the hosts' downloads
 */
record Candidates(Path rivals, LargeBundle bundle, Path folder) {
  static final String OURS = "ours";
  static final String TREE = "our static tree";
  static final String LIARS = "ours with liars";
  static final String CURL = "curl, verified";
  static final String ARIA = "aria2c with 4 connections, verified";
  static final String TORRENT = "libtorrent";
  static final String TUNED_TORRENT = "libtorrent, tuned";
  static final String RESUMING_TORRENT = "libtorrent, with resume data";

  /** Not a rival, but a lower bound for all. */
  static final String HASH = "SHA-256 alone on all processors";

  /** The names of the settings in the script for libtorrent. */
  private static final Map<String, String> TORRENTS =
      Map.of(TORRENT, "default", TUNED_TORRENT, "tuned", RESUMING_TORRENT, "resuming");

  private static final List<String> HAS = List.of("--has");
  private static final String PYTHON = "/usr/bin/python3";

  /** Our nodes; the first host has the bundle, and each asks whom it wants. */
  Candidate swarm(int hosts) {
    return new Candidate(
        OURS, hosts, 1, (host, address) -> peer(host, hosts, address, host == 0 ? HAS : List.of()));
  }

  /** Our nodes, where each asks its parent in a binary tree with the first host at its root. */
  Candidate tree(int hosts) {
    return new Candidate(
        TREE,
        hosts,
        1,
        (host, address) ->
            peer(
                host,
                hosts,
                address,
                host == 0
                    ? HAS
                    : List.of("--asks", Integer.toString(host == 1 ? 0 : (host - 2) / 2 + 1))));
  }

  /** Two of our nodes; the second is killed, and comes again with the ticket of a third. */
  Candidate killedPair() {
    List<String> asks = List.of("--asks", "0");
    return new Candidate(
        OURS,
        2,
        1,
        (host, address) -> coldPeer(home(host), host, 3, address, host == 0 ? HAS : asks),
        (host, address) -> coldPeer(home(host), 2, 3, address, asks));
  }

  /** Our nodes without the bundle; the first host is a web server, which all trust. */
  Candidate coldSwarm(int hosts, Hosts at) {
    return new Candidate(
        OURS,
        hosts,
        1,
        (host, address) ->
            host == 0
                ? webServer(address)
                : peer(
                    host,
                    hosts,
                    address,
                    List.of(
                        "--trusts",
                        "http://%s:7079/".formatted(at.address(0)),
                        "--asks",
                        others(host, hosts))));
  }

  private static String others(int host, int hosts) {
    List<String> others = new ArrayList<>();
    for (int i = 1; i < hosts - 1; i++) {
      others.add(Integer.toString((host - 1 + i) % (hosts - 1) + 1));
    }
    return String.join(",", others);
  }

  /** Our nodes, where some hosts after the first have the bundle too, and flip bits of it. */
  Candidate swarmWithLiars(int hosts, int liars) {
    return new Candidate(
        LIARS,
        hosts,
        1 + liars,
        (host, address) -> {
          List<String> role = new ArrayList<>(host <= liars ? HAS : List.of());
          if (host > 0 && host <= liars) {
            role.add("--lies");
          }
          return peer(host, hosts, address, role);
        });
  }

  /** One of our nodes, whose JVM is warm. */
  Part peer(int host, int hosts, String address, List<String> role) {
    return new Part.Peer(arguments(home(host), host, hosts, address, role));
  }

  /** One of our nodes, whose JVM has done nothing before. */
  Part coldPeer(Path home, int host, int hosts, String address, List<String> role) {
    return new Part.ColdPeer(arguments(home, host, hosts, address, role));
  }

  private List<String> arguments(
      Path home, int host, int hosts, String address, List<String> role) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                home.toString(),
                bundle.folder().toString(),
                address,
                Integer.toString(host),
                Integer.toString(hosts)));
    arguments.addAll(role);
    return arguments;
  }

  /** The folder for a host's download. */
  Path home(int host) {
    return folder.resolve("host-" + host);
  }

  /** Peers of libtorrent, with some settings. */
  private Candidate torrent(String name, String settings, int hosts) {
    return new Candidate(
        name,
        hosts,
        1,
        (host, address) ->
            new Part.Program(
                PYTHON,
                script("torrent.py"),
                bundle.file().toString(),
                home(host).toString(),
                address,
                Integer.toString(host),
                settings));
  }

  /** A web server on the first host, and a program for each of the others that fetches from it. */
  private Candidate web(String name, int hosts) {
    String digest = digest(bundle.file());
    return new Candidate(
        name,
        hosts,
        1,
        (host, address) ->
            host == 0
                ? webServer(address)
                : new Part.Program(
                    script("web-client.sh"),
                    name.equals(CURL) ? "curl" : "aria2c",
                    home(host).toString(),
                    digest));
  }

  /** A web server with the bundle and the files beside it. */
  Part webServer(String address) {
    return new Part.Program(
        script("web-server.sh"), bundle.file().toString(), home(0).toString(), address);
  }

  /** The path of a script that runs a rival. */
  String script(String name) {
    return rivals.resolve(name).toString();
  }

  /** A rival by its name. */
  Candidate rival(String name, int hosts) {
    if (name.equals(HASH)) {
      Part hashing = new Part.Program(PYTHON, script("hash-alone.py"), bundle.file().toString());
      return new Candidate(name, hosts - 1, 0, (_, _) -> hashing);
    }
    String settings = TORRENTS.get(name);
    return settings == null ? web(name, hosts) : torrent(name, settings, hosts);
  }

  /** The software that is missing for a rival, if any. */
  static Optional<String> missing(String rival) {
    return switch (rival) {
      case HASH -> Files.isExecutable(Path.of(PYTHON)) ? Optional.empty() : Optional.of("python3");
      case CURL -> missing(List.of("nginx", "curl"));
      case ARIA -> missing(List.of("nginx", "aria2c"));
      case DeltaCandidates.ZSYNC, DeltaCandidates.CASYNC -> missing(List.of("nginx", rival));
      case DeltaCandidates.ZCHUNK -> missing(List.of("nginx", "zck")).map(_ -> "nginx and zchunk");
      case DeltaCandidates.RSYNC -> missing(List.of(rival));
      default -> hasTorrent() ? Optional.empty() : Optional.of("python3-libtorrent");
    };
  }

  private static Optional<String> missing(List<String> programs) {
    List<Path> folders =
        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
            .map(Path::of)
            .toList();
    return programs.stream()
        .filter(
            program ->
                folders.stream().noneMatch(folder -> Files.isExecutable(folder.resolve(program))))
        .findFirst();
  }

  private static boolean hasTorrent() {
    try {
      return new ProcessBuilder(PYTHON, "-c", "import libtorrent")
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start()
              .waitFor()
          == 0;
    } catch (IOException noPython) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RunFailedException("interrupted", e);
    }
  }

  private static String digest(Path file) {
    try (InputStream in = Files.newInputStream(file);
        DigestInputStream hashed =
            new DigestInputStream(in, MessageDigest.getInstance("SHA-256"))) {
      hashed.transferTo(OutputStream.nullOutputStream());
      return HexFormat.of().formatHex(hashed.getMessageDigest().digest());
    } catch (IOException e) {
      throw new RunFailedException("cannot read " + file, e);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
