package io.mycelium.distribution.source;

import io.mycelium.distribution.release.AppendResult.Appended;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.source.access.Addresses;
import io.mycelium.distribution.trust.VerificationException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes bundles and their release log into a repository of an OCI registry.
 *
 * <p>A writer proposes the bytes that follow the log as it has read it. If the {@link
 * RegistryAgreement} takes another writer's instead, it decides again. Its bundle is there before,
 * under its root, and gets the tag of its version only afterwards, so no late write can put another
 * content there.
 */
final class ReleaseRegistry extends ReleaseTarget {
  private static final int MAX_TRIES = 20;
  private static final HttpSettings SETTINGS = HttpSettings.defaults();

  private final URI address;
  private final Optional<Path> ca;
  private final List<Path> logins;

  /** A log with the length of its file. */
  private record Stored(long bytes, ReleaseLog log) {}

  /** Requests to the registry, with a scratch file for the log. */
  @FunctionalInterface
  private interface Requests<T> {
    T send(RegistryLog tags, Path scratch) throws IOException;
  }

  ReleaseRegistry(URI address, Optional<Path> ca, List<Path> logins) {
    var _ = OciRepository.base(address);
    this.address = address;
    this.ca = ca;
    this.logins = logins;
  }

  @Override
  public Optional<ReleaseLog> log() {
    return connected(this::read).map(Stored::log);
  }

  @Override
  boolean hasBundles() {
    return connected((tags, _) -> tags.hasOnlyBundles());
  }

  @Override
  Appended change(Function<Optional<ReleaseLog>, Change> decision) {
    for (int tries = 0; tries < MAX_TRIES; tries++) {
      Optional<Stored> stored = connected(this::read);
      Change change = decision.apply(stored.map(Stored::log));
      ReleaseLog beginning = change.beginning();
      if (beginning != null) {
        var _ = extend(0, beginning, null);
      } else if (extend(
          stored.map(Stored::bytes).orElse(0L), change.after().log(), change.bundle())) {
        return change.after();
      }
    }
    throw new SourceException(
        "%s gave this publisher no turn in %d tries, since others were writing; it is safe to repeat the command"
            .formatted(this, MAX_TRIES));
  }

  private Optional<Stored> read(RegistryLog tags, Path scratch) throws IOException {
    Optional<OciManifest.Blob> beginning = tags.beginning();
    if (beginning.isEmpty()) {
      return Optional.empty();
    }
    LogSource.ofRegistry(address, SETTINGS, tags.site()).download(beginning.get(), scratch);
    try {
      ReleaseLog log = StatementFile.read(scratch, StatementFile.firstKey(scratch).id());
      return Optional.of(new Stored(Files.size(scratch), log));
    } catch (IOException | VerificationException | IllegalArgumentException e) {
      throw new SourceException(
          "its %s can't be read: %s; if it is damaged, restore its latest copy"
              .formatted(StatementFile.NAME, e),
          e);
    }
  }

  /**
   * Stores the rest of a log, of which the registry has so many bytes.
   *
   * @return false if another writer came first
   */
  private boolean extend(long storedBytes, ReleaseLog log, @Nullable Bundle bundle) {
    return connected(
        (tags, scratch) -> {
          OciRepository repository = new OciRepository(tags.site(), SETTINGS);
          if (bundle != null) {
            // A name that is too long for a tag must be refused before the log has it.
            var _ = OciManifest.tag(bundle.layout());
            var _ = repository.put(bundle.layout(), bundle.file(), bundle.layout().root().hex());
          }
          StatementFile.write(log, scratch);
          OciManifest.Blob snapshot = repository.upload(scratch);
          if (snapshot.bytes() > storedBytes) {
            OciManifest.Blob part = repository.upload(dropBeginning(scratch, storedBytes));
            var agreement = new RegistryAgreement(tags, new SecureRandom(), tags.exchange()::pause);
            if (!agreement.agree(RegistryLog.part(storedBytes), part).equals(part)) {
              return false;
            }
          }
          if (bundle != null) {
            var _ = repository.put(bundle.layout(), bundle.file());
          }
          tags.write(StatementFile.NAME, new RegistryAgreement.Proposal(snapshot, ""));
          return true;
        });
  }

  private static Path dropBeginning(Path file, long bytes) throws IOException {
    byte[] rest;
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(bytes);
      rest = in.readAllBytes();
    }
    return Files.write(file, rest);
  }

  private <T> T connected(Requests<T> requests) {
    try (WebSite site = ImageRegistry.site(address, ca, logins, SETTINGS, true)) {
      Path scratch = Files.createTempFile("mycelium-releases", ".log");
      try {
        return requests.send(new RegistryLog(site, new HttpExchange(site, SETTINGS)), scratch);
      } finally {
        Files.deleteIfExists(scratch);
      }
    } catch (SourceException | IOException | IllegalArgumentException e) {
      throw new SourceException(
          "%s can't be published to: %s; it is safe to repeat the command, with a login in --registry-login or -Dmycelium.login if the registry needs one"
              .formatted(this, Objects.requireNonNullElse(e.getMessage(), e.toString())),
          e);
    }
  }

  @Override
  public String toString() {
    return Addresses.shown(address);
  }
}
