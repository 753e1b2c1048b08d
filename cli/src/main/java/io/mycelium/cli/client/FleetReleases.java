package io.mycelium.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.ComponentId;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.cli.output.ProgressBar;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.bundle.BundleCopy;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.release.LogEntry;
import io.mycelium.distribution.release.Release;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.ReleaseStatement;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.source.BundleTarget;
import io.mycelium.distribution.source.DirectorySource;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceSession;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.NodeNames;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.ReleasesApi;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.source.FleetSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The releases of a fleet with their bundles, to be copied in and out. */
public final class FleetReleases {
  private final ApiClient client;
  private final PublicKeySet root;

  /** The folder with all bundles of the fleet; empty if they are on other machines too. */
  private final Optional<Path> folder;

  private final BundleTransfer transfer;
  private final Consumer<String> status;

  /**
   * @param status receives progress messages
   */
  public FleetReleases(FleetOptions fleet, Consumer<String> status) {
    this.client = fleet.client();
    this.root = fleet.root();
    this.folder =
        fleet.sharedDirectory().filter(_ -> !fleet.hasOtherMachines()).map(FleetDirectory::source);
    this.transfer = new BundleTransfer(client, status);
    this.status = status;
  }

  /** The release log as a node has it, verified again in this process. */
  public ReleaseLog log() {
    status.accept("reading the release log");
    return new FleetLog(client, root, status).summarized();
  }

  /** The same with all statements at hand. */
  public ReleaseLog wholeLog() {
    status.accept("reading the release log");
    return new FleetLog(client, root, status).verified();
  }

  /** The release log as a node has it, verified again from the fleet's first root key. */
  public static ReleaseLog log(ApiClient client, PublicKeySet first) {
    return new FleetLog(client, first, _ -> {}).summarized();
  }

  /** Sends a statement. */
  public static JsonNode send(ApiClient client, SignedStatement signed) {
    // COMPAT(0.6): a node of 0.4.0 may forward a statement of this version without its gate.
    gate(client)
        .refusal(signed.cose())
        .ifPresent(
            refused -> {
              throw new RefusedException(refused.message());
            });
    return client.json(ReleasesApi.APPEND_STATEMENT.at().body(signed.cose()));
  }

  /** The gate of a fleet as a client sees it. */
  private static VersionGate gate(ApiClient client) {
    return new VersionGate(
        () -> client.send(ResourcesApi.all(ResourceKind.NODES)).items(), () -> NodeNames.NONE);
  }

  /**
   * The first root key of a fleet, from a file, the context or the directory.
   *
   * @param file null for the directory
   */
  public static PublicKeySet firstKey(FleetOptions fleet, @Nullable Path file) {
    if (file != null) {
      return PublicKeys.read(file);
    }
    return fleet
        .storedRoot()
        .orElseThrow(
            () ->
                new RefusedException(
                    "there is no fleet in %s; name its first root key with --root"
                        .formatted(fleet.data())));
  }

  /**
   * The releases that may be used, in the order of the log.
   *
   * @param components the components to include; empty for all
   */
  public static List<Release> usable(ReleaseLog log, Set<String> components) {
    for (String component : components) {
      if (log.releases(new ComponentId(component)).isEmpty()) {
        throw new RefusedException("there is no release of '%s'".formatted(component));
      }
    }
    return log.components().stream()
        .filter(each -> components.isEmpty() || components.contains(each.value()))
        .flatMap(each -> log.releases(each).stream())
        .filter(Release::isUsable)
        .flatMap(Release::bundles)
        .sorted(Comparator.comparingLong(Release::index))
        .toList();
  }

  /** Whether a folder has the bundle of a release. */
  public static boolean isIn(Path folder, Release release) {
    return Files.exists(fileIn(folder, release));
  }

  private static Path fileIn(Path folder, Release release) {
    ContentLayout layout = ContentLayout.of(release.verified().manifest());
    Path byName = folder.resolve(layout.name() + ".bundle");
    return Files.exists(byName) ? byName : folder.resolve(layout.root().hex() + ".bundle");
  }

  /**
   * Whether the fleet has the bundle of a release; an import may have brought none.
   *
   * @param why receives the reason if the bundle is missing
   */
  public boolean has(Release release, Consumer<String> why) {
    ContentLayout layout = ContentLayout.of(release.verified().manifest());
    try {
      var _ = chunks(release);
      return true;
    } catch (SourceException | RefusedException e) {
      why.accept(
          "%s is skipped: %s; import its bundle, or name only the components you need"
              .formatted(layout.name(), e.getMessage()));
      return false;
    }
  }

  /**
   * Copies bundles from the fleet, each checked against its release.
   *
   * @return how many were not there yet
   */
  public int copyTo(BundleTarget target, List<Release> releases) {
    return copy(this::chunks, releases, target::put);
  }

  /** Writes the entries of a bundle below a folder, each checked against its release. */
  public void extract(Release bundle, Path into) {
    copy(
        this::chunks,
        List.of(bundle),
        (_, file) -> {
          try (BundleReader reader = BundleReader.open(file)) {
            return !reader.extract(bundle.verified(), _ -> true, into).isEmpty();
          }
        });
  }

  private BundleCopy.Chunks chunks(Release release) {
    return folder
        .map(own -> chunks(new DirectorySource(own), release))
        .orElseGet(() -> transfer.chunks(release.verified().manifest()));
  }

  /** A session with a folder holds no file open, and so needs no closing. */
  private static BundleCopy.Chunks chunks(DirectorySource source, Release release) {
    SourceSession session = source.session(ContentLayout.of(release.verified().manifest()));
    session.available();
    return session::fetch;
  }

  /**
   * Uploads bundles whose statements the fleet has taken; does nothing after {@link #copyFrom} has
   * stored them.
   */
  public void upload(Path source, List<Release> releases, Consumer<String> failed) {
    for (Release release : folder.isPresent() ? List.<Release>of() : releases) {
      Manifest manifest = release.verified().manifest();
      try {
        transfer.put(fileIn(source, release), manifest);
      } catch (IOException | RefusedException e) {
        failed.accept("%s is not uploaded: %s".formatted(fileIn(source, release), e.getMessage()));
      }
    }
  }

  /**
   * Checks bundles against their releases, and copies them into the fleet's folder if it is here.
   */
  public void copyFrom(DirectorySource source, List<Release> releases) {
    try {
      copy(
          release -> chunks(source, release),
          releases,
          (layout, bundle) ->
              folder.isPresent()
                  && new FleetSource(folder.get()).put(bundle, layout.root()).added());
    } catch (RefusedException e) {
      throw new RefusedException(
          e.getMessage()
              + "; no statement was imported, not even revocations: remove that"
              + " bundle's file to import the rest",
          e);
    }
  }

  /**
   * Fetches the bundles that a machine's source folder lacks, through a node of that machine.
   *
   * @param failed receives a message for each bundle that is unavailable
   * @return how many were added
   */
  public static int complete(
      FleetDirectory here, ApiClient client, Consumer<String> status, Consumer<String> failed) {
    ReleaseLog log = log(client, here.rootPublicKey());
    FleetSource source = new FleetSource(here.source());
    BundleTransfer transfer = new BundleTransfer(client, status);
    int added = 0;
    for (Release release : log.bundles().toList()) {
      if (release.withdrawn().isEmpty() && !source.has(release.publication().root())) {
        Manifest manifest = release.verified().manifest();
        ContentLayout layout = ContentLayout.of(manifest);
        status.accept("fetching %s, %d bytes".formatted(layout.name(), layout.contentBytes()));
        try {
          added +=
              copy(
                      _ -> transfer.chunks(manifest),
                      release,
                      layout,
                      (_, file) -> source.put(file, manifest.root()).added())
                  ? 1
                  : 0;
        } catch (RefusedException e) {
          failed.accept("the bundle of %s: %s".formatted(layout.name(), e.getMessage()));
        }
      }
    }
    return added;
  }

  /** Stores a bundle file, and returns whether it is new at the target. */
  private interface Sink {
    boolean put(ContentLayout layout, Path bundle) throws IOException;
  }

  private int copy(Function<Release, BundleCopy.Chunks> source, List<Release> releases, Sink sink) {
    int done = 0;
    int added = 0;
    for (Release release : releases) {
      ContentLayout layout = ContentLayout.of(release.verified().manifest());
      status.accept(
          "%s %s, %d bytes"
              .formatted(
                  ProgressBar.of((double) done / releases.size()),
                  layout.name(),
                  layout.contentBytes()));
      added += copy(source, release, layout, sink) ? 1 : 0;
      done++;
    }
    return added;
  }

  private static boolean copy(
      Function<Release, BundleCopy.Chunks> source,
      Release release,
      ContentLayout layout,
      Sink sink) {
    try {
      Path folder = Files.createTempDirectory("mycelium-copy");
      Path bundle = folder.resolve(layout.name() + ".bundle");
      try {
        BundleCopy.write(release.verified(), source.apply(release), bundle);
        return sink.put(layout, bundle);
      } finally {
        FileTree.delete(folder);
      }
    } catch (IOException e) {
      throw notCopied(layout, RefusedException.reason(e), e);
    } catch (SourceException | VerificationException e) {
      throw notCopied(layout, String.valueOf(e.getMessage()), e);
    }
  }

  private static RefusedException notCopied(ContentLayout layout, String why, Exception cause) {
    return new RefusedException("%s can't be copied: %s".formatted(layout.name(), why), cause);
  }

  /**
   * Sends the fleet the statements of a log that it lacks. A refused statement does not stop the
   * later ones, which may include a revocation.
   *
   * @param refused receives the index of each refused statement, and the reason
   * @return the number of accepted statements
   */
  public int append(ReleaseLog log, BiConsumer<Long, String> refused) {
    Set<Digest> known = Set.copyOf(log().entriesFrom(1).stream().map(LogEntry::leaf).toList());
    Deque<LogEntry> bounds = new ArrayDeque<>();
    int added = 0;
    for (LogEntry entry : log.entriesFrom(1)) {
      // A summary fits only a log with the same order, and changes nothing that runs.
      if (known.contains(entry.leaf())
          || entry.other().orElse(null) instanceof ReleaseStatement.Summary) {
        continue;
      }
      Optional<String> refusal = refusal(entry);
      if (refusal.isEmpty()) {
        added++;
      } else if (entry.statement() instanceof ReleaseStatement.Bound) {
        bounds.push(entry);
      } else {
        refused.accept(entry.index(), refusal.get());
      }
    }
    // Refused bounds are tried again: refused publications make the fleet's log shorter, so a bound
    // may have named an index beyond its end. The newest goes first, since it replaces the others.
    for (LogEntry entry : bounds) {
      Optional<String> refusal = refusal(entry);
      refusal.ifPresent(why -> refused.accept(entry.index(), why));
      added += refusal.isEmpty() ? 1 : 0;
    }
    return added;
  }

  /** Sends a statement to the fleet; returns the reason if it is refused. */
  private Optional<String> refusal(LogEntry entry) {
    status.accept("adding statement %d".formatted(entry.index()));
    try {
      send(client, entry.signed());
      return Optional.empty();
    } catch (RefusedException e) {
      // A missing answer is no refusal of the statement.
      if (e instanceof UndecidedException || e.getCause() != null) {
        throw e;
      }
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }
}
