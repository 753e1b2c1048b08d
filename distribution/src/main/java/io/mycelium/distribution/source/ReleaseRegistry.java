package io.mycelium.distribution.source;

import io.mycelium.distribution.Digest;
import io.mycelium.distribution.release.AppendResult.Appended;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.source.access.Addresses;
import io.mycelium.distribution.trust.VerificationException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes bundles and their release log into a repository of an OCI registry.
 *
 * <p>A writer uploads its files first. Under the {@link RegistryLock} it then tags the bundle and
 * the log, if the log is still the one that it has read; otherwise it decides again.
 */
final class ReleaseRegistry extends ReleaseTarget {
  private static final int MAX_TRIES = 20;
  private static final HttpSettings SETTINGS = HttpSettings.defaults();

  private final URI address;
  private final Optional<Path> ca;
  private final List<Path> logins;
  private final Duration lease;

  /** A log with the digest of its file. */
  private record Stored(Digest file, ReleaseLog log) {}

  /** Requests to the registry, with a scratch file for the log. */
  @FunctionalInterface
  private interface Requests<T> {
    T send(RegistryLog tags, Path scratch) throws IOException;
  }

  ReleaseRegistry(URI address, Optional<Path> ca, List<Path> logins, Duration lease) {
    var _ = OciRepository.base(address);
    this.address = address;
    this.ca = ca;
    this.logins = logins;
    this.lease = lease;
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
        var _ = replace(Optional.empty(), beginning, null);
      } else if (replace(stored.map(Stored::file), change.after().log(), change.bundle())) {
        return change.after();
      }
    }
    throw new SourceException(
        "%s gave this publisher no turn in %d tries, since others were writing or it was too slow; it is safe to repeat the command"
            .formatted(this, MAX_TRIES));
  }

  private Optional<Stored> read(RegistryLog tags, Path scratch) throws IOException {
    Optional<Digest> file = tags.file();
    if (file.isEmpty()) {
      return Optional.empty();
    }
    LogSource.ofRegistry(address, SETTINGS, tags.site()).download(file.get(), scratch);
    try {
      if (!OciRepository.digest(scratch).equals(file.get())) {
        throw new IOException("it does not have its digest " + file.get());
      }
      ReleaseLog log = StatementFile.read(scratch, StatementFile.firstKey(scratch).id());
      return Optional.of(new Stored(file.get(), log));
    } catch (IOException | VerificationException | IllegalArgumentException e) {
      throw new SourceException(
          "its %s can't be read: %s; if it is damaged, restore its latest copy"
              .formatted(StatementFile.NAME, e),
          e);
    }
  }

  /** False if another writer came first. */
  private boolean replace(Optional<Digest> before, ReleaseLog log, @Nullable Bundle bundle) {
    return connected(
        (tags, scratch) -> {
          OciRepository repository = new OciRepository(tags.site(), SETTINGS);
          List<Runnable> writes = new ArrayList<>();
          if (bundle != null) {
            repository.upload(bundle.layout(), bundle.file()).ifPresent(writes::add);
          }
          StatementFile.write(log, scratch);
          OciManifest.Blob file = repository.upload(scratch);
          if (!before.equals(Optional.of(file.digest()))) {
            writes.add(() -> tags.setFile(file));
          }
          // Without writes, the lock confirms that no other writer is about to replace this log.
          return new RegistryLock(tags, lease, System::nanoTime, tags.exchange()::pause)
              .writeIf(() -> tags.file().equals(before), writes);
        });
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
