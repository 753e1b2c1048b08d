package io.mycelium.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.source.FleetSource;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/** A signed release log and its bundles in a fleet directory, for a {@link ScriptedNode}. */
final class ScriptedReleases {
  private final Path data;
  private final FleetDirectory directory;
  private final SigningKey root;
  private final List<byte[]> statements = new CopyOnWriteArrayList<>();

  ScriptedReleases(Path data) throws IOException {
    this.data = data;
    this.directory = FleetDirectory.openOrFound(data, InstantSource.system(), new SecureRandom());
    this.root = KeyFiles.readPrivate(directory.rootKey());
  }

  /** A key that may publish every component. */
  SigningKey newKey() {
    SigningKey key = SigningKey.generate(new SecureRandom());
    say(new ReleaseStatement.Delegate(new NamePattern("*"), key.publicKeys()));
    return key;
  }

  /** Appends a statement of the root. */
  void say(ReleaseStatement statement) {
    statements.add(SignedStatement.sign(statement, root.id(), root).cose());
  }

  Version publish(PreparedBundle bundle, SigningKey key) throws IOException {
    Path file = data.resolveSibling(bundle.fileName());
    var _ = new FleetSource(directory.source()).put(file, bundle.sign(key, file).root());
    try (BundleReader reader = BundleReader.open(file)) {
      var manifest = ComponentSignatureVerifier.verify(reader.envelope(), key.publicKeys());
      statements.add(
          SignedStatement.sign(ReleaseStatement.Publish.of(manifest), root.id(), key).cose());
    }
    return bundle.declaration().version();
  }

  /** The answer to a query for statements. */
  Object page(JsonNode query) {
    int after = Integer.parseInt(query.asText().replaceFirst(".*after=(\\d+).*", "$1"));
    return ScriptedNode.items(
        IntStream.range(after, statements.size())
            .mapToObj(
                at ->
                    ScriptedNode.resource(
                        Integer.toString(at + 1), Map.of("statement", statements.get(at))))
            .toArray());
  }
}
