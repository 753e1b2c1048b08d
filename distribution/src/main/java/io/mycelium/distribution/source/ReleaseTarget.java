package io.mycelium.distribution.source;

import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.VerifiedManifest;
import io.mycelium.distribution.release.AppendResult;
import io.mycelium.distribution.release.AppendResult.Appended;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.source.access.Addresses;
import io.mycelium.distribution.trust.NamePattern;
import io.mycelium.distribution.trust.SigningKey;
import io.mycelium.distribution.trust.VerificationException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A place to which bundles and their release log are published without a fleet. All calls block,
 * and throw {@link SourceException} for a refusal or a failure.
 */
public abstract sealed class ReleaseTarget permits ReleaseFolder, ReleaseRegistry {
  record Bundle(ContentLayout layout, Path file) {}

  /**
   * What to store, in this order.
   *
   * @param beginning a new log, so that a killed writer leaves no bundle without one
   */
  record Change(@Nullable ReleaseLog beginning, @Nullable Bundle bundle, Appended after) {}

  ReleaseTarget() {}

  /**
   * The folder or the registry that a user has named. Contacts nobody.
   *
   * @param base the folder against which a relative path is resolved
   * @param ca a PEM file with further authorities of a registry
   * @param logins files of which the first with a login for the registry is used
   */
  public static ReleaseTarget of(String name, Path base, Optional<Path> ca, List<Path> logins) {
    try {
      if (name.matches("(?s)oci(\\+http)?://.*")) {
        return new ReleaseRegistry(Addresses.parse(name), ca, logins);
      }
      if (name.matches("(?s)[a-z+]{3,}:/.*")) {
        throw new SourceException(
            "%s can't be published to: name a registry as oci://registry.example/acme, or a folder that a web server serves"
                .formatted(Addresses.shown(name)));
      }
      return new ReleaseFolder(base.resolve(name));
    } catch (IllegalArgumentException e) {
      throw new SourceException(String.valueOf(e.getMessage()), e);
    }
  }

  /** The log, verified under the root that it names; empty if there is none yet. */
  public abstract Optional<ReleaseLog> log();

  /** Stores what is decided from the current log, and loses no change of another writer. */
  abstract Appended change(Function<Optional<ReleaseLog>, Change> decision);

  /** Whether a place without a log has bundles. */
  abstract boolean hasBundles();

  /** The log; refuses a place without one. */
  public ReleaseLog requireLog() {
    return log().orElseThrow(this::noLog);
  }

  private SourceException noLog() {
    return new SourceException(
        "%s has no %s: name the folder or registry that you have published to"
            .formatted(this, StatementFile.NAME));
  }

  /** Publishes a bundle that replaces no version. */
  public Appended publish(Path bundle, SigningKey key) {
    return publish(bundle, key, null);
  }

  /**
   * Verifies and publishes a bundle file that the key has signed; safe to repeat. The key of the
   * first publication becomes the root of a new log, and may publish all names.
   *
   * @param replaces a version that the same statement yanks
   * @throws VerificationException if the bundle is damaged, or the key has not signed it
   */
  public Appended publish(Path bundle, SigningKey key, @Nullable Version replaces) {
    VerifiedManifest verified = verified(bundle, key);
    ReleaseStatement.Publish statement = ReleaseStatement.Publish.of(verified).replacing(replaces);
    return change(
        stored -> {
          ReleaseLog before = stored.orElseGet(() -> selfDelegated(key));
          if (replaces != null && before.release(statement.component(), replaces).isEmpty()) {
            throw new SourceException(
                "%s %s was never published to %s, so it can't be replaced"
                    .formatted(statement.component(), replaces, this));
          }
          return new Change(
              stored.isEmpty() ? before : null,
              new Bundle(ContentLayout.of(verified.manifest()), bundle),
              accepted(before, statement, key));
        });
  }

  /**
   * Signs and appends a statement other than a publication; safe to repeat. A delegation may begin
   * a new log, whose root is then the signing key.
   */
  public Appended append(ReleaseStatement statement, SigningKey key) {
    if (!(statement instanceof ReleaseStatement.Delegate)) {
      requireLog();
    }
    return change(
        stored ->
            new Change(null, null, accepted(stored.orElseGet(() -> begun(key)), statement, key)));
  }

  /** Appends a statement that several keys have signed. */
  public Appended append(SignedStatement statement) {
    requireLog();
    return change(
        stored -> new Change(null, null, accepted(stored.orElseThrow(this::noLog), statement)));
  }

  private static VerifiedManifest verified(Path bundle, SigningKey key) {
    try (BundleReader reader = BundleReader.open(bundle)) {
      VerifiedManifest verified =
          ComponentSignatureVerifier.verify(reader.envelope(), key.publicKeys());
      reader.verifyContent(verified);
      return verified;
    } catch (IOException e) {
      throw new SourceException("%s can't be read: %s".formatted(bundle, e), e);
    }
  }

  private ReleaseLog selfDelegated(SigningKey key) {
    var everyName = new ReleaseStatement.Delegate(NamePattern.ALL, key.publicKeys());
    return accepted(begun(key), everyName, key).log();
  }

  /** A second log in place of a lost one would undo its revocations for each new reader. */
  private ReleaseLog begun(SigningKey root) {
    if (hasBundles()) {
      throw new SourceException(
          "%s has bundles but no %s: put that file back, or name a place without bundles to begin a new log"
              .formatted(this, StatementFile.NAME));
    }
    return ReleaseLog.rootedIn(root.publicKeys());
  }

  private Appended accepted(ReleaseLog log, ReleaseStatement statement, SigningKey key) {
    return accepted(log, SignedStatement.sign(statement, log.firstKey().id(), key));
  }

  private Appended accepted(ReleaseLog log, SignedStatement statement) {
    return switch (log.append(statement)) {
      case Appended appended -> appended;
      case AppendResult.Refused(var reason, String message) ->
          throw new SourceException(
              "the release log in %s refuses this: %s: %s".formatted(this, reason, message));
    };
  }
}
