package io.mycelium.actors.registry;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.BundleWriter;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Dependency;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.distribution.release.AppendResult;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.RootOfTrust;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.TrustView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A fleet that publishes versions of one component. */
public final class Published {
  /** The component. */
  public static final ComponentId HELLO = new ComponentId("acme.hello");

  private final SigningKey publisher;
  private final Path directory;
  private final List<ReleaseLog> earlier = new ArrayList<>();
  private SigningKey root;
  private ReleaseLog log;

  private Published(Path directory, SigningKey publisher, SigningKey root, ReleaseLog log) {
    this.directory = directory;
    this.publisher = publisher;
    this.root = root;
    this.log = log;
  }

  /** A fleet that keeps its bundles in the directory. */
  public Published(Path directory) {
    this(directory, newKey(), newKey());
  }

  private Published(Path directory, SigningKey publisher, SigningKey root) {
    this(directory, publisher, root, ReleaseLog.rootedIn(root.publicKeys()));
    append(new ReleaseStatement.Delegate(new NamePattern("acme.*"), publisher.publicKeys()), root);
  }

  private static SigningKey newKey() {
    return SigningKey.generate(new SecureRandom());
  }

  /** The log that a new node has. */
  ReleaseLog empty() {
    return ReleaseLog.rootedIn(log.firstKey());
  }

  /** Another log that goes on from here, signed by the keys of now whatever this one says later. */
  Published branch() {
    return new Published(directory, publisher, root, log);
  }

  /** A new key takes the place of the root. */
  void rotate() {
    SigningKey next = newKey();
    KeyGroup group = KeyGroup.of(next.publicKeys());
    append(
        new ReleaseStatement.Rotate(new RootOfTrust(log.root().version() + 1, group, group)),
        root,
        next);
    root = next;
  }

  /** What was published. */
  public ReleaseLog log() {
    return log;
  }

  void publish(String version) {
    publish(version, "hello " + version);
  }

  void publish(String version, String text) {
    publish(Declaration.of(HELLO, Version.parse(version), "acme.hello.Hello", "acme.hello"), text);
  }

  /** Publishes a version of any component, which needs others. */
  public void publish(ComponentId component, String version, Dependency... needs) {
    publish(
        new Declaration(
            component,
            Version.parse(version),
            "acme.hello.Hello",
            "acme.hello",
            VersionRange.ANY,
            Declaration.ANY_PLATFORM,
            List.of(needs),
            List.of(),
            List.of(),
            Declaration.DEFAULT_RETENTION,
            0,
            Map.of()),
        component + " " + version);
  }

  /** Publishes what is declared, with this text for its content. */
  public void publish(Declaration declaration, String text) {
    try {
      String name = declaration.component() + "-" + declaration.version();
      Path content = Files.writeString(directory.resolve(name + ".jar"), text);
      Path bundle = directory.resolve(name + ".bundle");
      BundleWriter.write(declaration, Map.of("a.jar", content), publisher, bundle);
      try (BundleReader reader = BundleReader.open(bundle)) {
        TrustView trust = TrustView.of(NamePattern.ALL, publisher.publicKeys());
        append(
            ReleaseStatement.Publish.of(
                ComponentSignatureVerifier.verify(reader.envelope(), trust)),
            publisher);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Another log begins, from what this one was with so many statements. */
  void fork(int statements) {
    log = earlier.get(statements);
    earlier.subList(statements, earlier.size()).clear();
  }

  /** Withdraws a version. */
  public void yank(String version) {
    append(new ReleaseStatement.Yank(HELLO, Version.parse(version), "broken"), publisher);
  }

  /** The directors allow some versions. */
  public void bound(String range) {
    append(
        new ReleaseStatement.Bound(
            new NamePattern("acme.*"), VersionRange.parse(range), log.head().lastIndex()),
        root);
  }

  /** Publishes a program for one platform, which is also its content. */
  public void publishProgram(String version, String platform) {
    Program program =
        new Program(
            Map.of("main", new Program.Operation(List.of("sh"))),
            Map.of(),
            false,
            Set.of(),
            Map.of());
    publish(
        Declaration.ofProgram(HELLO, Version.parse(version), platform, 0, Map.of(), program),
        version + platform);
  }

  void revoke(String version) {
    append(new ReleaseStatement.Revoke(HELLO, Version.parse(version), "harmful"), publisher);
  }

  void revoke(NodeId node) {
    append(new ReleaseStatement.RevokeNode(node, "its disk was stolen"), root);
  }

  void summarize() {
    append(log.summary(), root);
  }

  /** A page as the owner of the log hands it out. */
  ReleaseReads.Page page(long fromIndex, int max) {
    return page(log, fromIndex, max);
  }

  /** A page of the log as it was when it had so many statements. */
  ReleaseReads.Page earlierPage(int statements, long fromIndex, int max) {
    return page(earlier.get(statements), fromIndex, max);
  }

  private static ReleaseReads.Page page(ReleaseLog log, long fromIndex, int max) {
    return new ReleaseReads.Page(
        log.entriesFrom(fromIndex).stream().limit(max).map(entry -> entry.signed().cose()).toList(),
        log.head().lastIndex(),
        log.head().root(),
        log.summarized().index());
  }

  private void append(ReleaseStatement statement, SigningKey... keys) {
    earlier.add(log);
    log =
        switch (log.append(SignedStatement.sign(statement, log.firstKey().id(), keys))) {
          case AppendResult.Appended appended -> appended.log();
          case AppendResult.Refused refused -> throw new IllegalStateException(refused.message());
        };
  }
}
