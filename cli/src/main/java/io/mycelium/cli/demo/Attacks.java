package io.mycelium.cli.demo;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.fleet.api.Json;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;

/** The steps that must be refused: changed bytes, an unknown signer, a peer with corrupt data. */
final class Attacks {
  private static final String SERVICES = "network-services";
  private static final int MAX_RELEASES = 4;

  private final Shell shell;
  private final MainJob.Places places;

  Attacks(Shell shell, MainJob.Places places) {
    this.shell = shell;
    this.places = places;
  }

  Map<String, Object> flippedBit() throws IOException {
    Path changed = file("flipped.bundle");
    Files.copy(file(SERVICES + ".bundle"), changed);
    String refusal;
    try (Closeable _ = flipped(changed, Files.size(changed) - 1)) {
      refusal =
          shell.refused(
              "release", "publish", changed.toString(), "--key", file("publisher.key").toString());
    }
    StepFailedException.require(
        refusal.contains("digest"), "the refusal does not name the digest: " + refusal);
    return Map.of("refusal", refusal.replace(places.work().toString(), "..."));
  }

  /** Changes a bit until the result is closed, which leaves a replacement of the file alone. */
  private static Closeable flipped(Path target, long position) throws IOException {
    FileChannel channel =
        FileChannel.open(target, StandardOpenOption.READ, StandardOpenOption.WRITE);
    ByteBuffer original = ByteBuffer.allocate(1);
    channel.read(original, position);
    channel.write(ByteBuffer.wrap(new byte[] {(byte) (original.get(0) ^ 1)}), position);
    return () -> {
      try (channel) {
        channel.write(original.flip(), position);
      }
    };
  }

  Map<String, Object> stranger() {
    shell.run("keys", "generate", file("stranger").toString());
    String key = file("stranger.key").toString();
    String bundle = file("strangers.bundle").toString();
    shell.run("bundle", "create", prepared().toString(), "--key", key, "-o", bundle);
    String refusal = shell.refused("release", "publish", bundle, "--key", key);
    StepFailedException.require(
        refusal.contains("UNKNOWN_KEY"), "the refusal does not name the key: " + refusal);
    return Map.of("refusal", refusal);
  }

  private Path prepared() {
    return PreparedComponents.folder(places.home(), SERVICES);
  }

  /**
   * Lets node-2 fetch a release whose copy on node-1 is corrupt. If node-1 is slow to answer,
   * node-2 rightly takes the release from the source and learns nothing, so the next one is tried.
   */
  Map<String, Object> lyingPeer() throws IOException {
    String liar = shell.node("node-1").id();
    Payloads.Evidence evidence = fetchedBeside(liar, 1);
    for (int next = 2; next <= MAX_RELEASES && evidence.verdict().equals("allowed"); next++) {
      evidence = fetchedBeside(liar, next);
    }
    StepFailedException.require(
        evidence.verdict().contains("peer:" + liar),
        "the verdict does not name the corrupt peer: " + evidence);
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("liar", liar.substring(0, 12));
    evidence.sources().forEach(share -> figures.put(share.label(), share.transferredBytes()));
    return figures;
  }

  /** Publishes a release, and changes a bit of it on node-1 while node-2 fetches it. */
  private Payloads.Evidence fetchedBeside(String liar, int patches) throws IOException {
    PreparedBundle original = PreparedBundle.read(prepared());
    Version first = original.declaration().version();
    String version =
        new Version(first.major(), first.minor(), first.patch() + patches, "").toString();
    Path bundle = changedRelease(original, version);
    shell.run("release", "publish", bundle.toString(), "--key", file("publisher.key").toString());
    use("node-1", version);
    Payloads.Evidence cached = evidence(liar, version);
    Path content =
        places
            .fleet()
            .resolve("nodes/node-1/cache/bundles")
            .resolve(cached.root())
            .resolve("content/0");
    // The cache keeps its files read-only.
    StepFailedException.require(content.toFile().setWritable(true), content + " stays read-only");
    // Later steps load the release on node-1, and their events shall not show this fault.
    try (Closeable _ = flipped(content, Files.size(content) / 2)) {
      use("node-2", version);
    }
    Payloads.Evidence evidence = evidence(shell.node("node-2").id(), version);
    shell.say("verdict of node-2: " + evidence.verdict());
    return evidence;
  }

  private void use(String node, String version) {
    shell.run(
        "task",
        "submit",
        "--kind",
        "network-coordination",
        "--versions",
        version,
        "--operation",
        "monitor.fleet",
        "--option",
        "node=" + node,
        "--wait");
  }

  private Payloads.Evidence evidence(String node, String version) {
    return shell.events("Component|" + node + "/" + SERVICES).stream()
        .filter(event -> event.type().equals("component.bundle-cached"))
        .map(event -> Payloads.of(event, Payloads.Cached.class))
        .filter(cached -> cached.version().equals(version))
        .reduce((earlier, later) -> later)
        .orElseThrow(() -> new StepFailedException("%s has not fetched it".formatted(node)))
        .evidence();
  }

  /** A release of the same component with one more file, so that it has a root of its own. */
  private Path changedRelease(PreparedBundle original, String version) throws IOException {
    Path folder = Files.createDirectory(file(version));
    original.write(folder);
    Path declaration = folder.resolve(PreparedBundle.DECLARATION);
    ObjectNode declared = (ObjectNode) Json.readObject(Files.readAllBytes(declaration), "it");
    declared.put("version", version);
    Files.writeString(declaration, Json.write(declared));
    Files.writeString(
        folder.resolve(PreparedBundle.CONTENT).resolve("CHANGES"), version + " changes nothing.\n");
    Path bundle = file(version + ".bundle");
    shell.run(
        "bundle",
        "create",
        folder.toString(),
        "--key",
        file("publisher.key").toString(),
        "--retention",
        "10s",
        "-o",
        bundle.toString());
    return bundle;
  }

  private Path file(String name) {
    return places.work().resolve(name);
  }
}
