package io.mycelium.cli.statement;

import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.delta.PieceList;
import io.mycelium.distribution.source.BundleTarget;
import io.mycelium.distribution.source.MavenCoordinates;
import io.mycelium.distribution.source.PieceFile;
import io.mycelium.distribution.source.Retries;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.source.access.Addresses;
import io.mycelium.distribution.source.access.Credentials;
import io.mycelium.distribution.source.access.Environment;
import io.mycelium.distribution.source.access.Login;
import io.mycelium.distribution.source.access.Proxies;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.eclipse.aether.ConfigurationProperties;
import org.eclipse.aether.RepositoryException;
import org.eclipse.aether.RepositorySystem;
import org.eclipse.aether.RepositorySystemSession.CloseableSession;
import org.eclipse.aether.artifact.Artifact;
import org.eclipse.aether.artifact.DefaultArtifact;
import org.eclipse.aether.deployment.DeployRequest;
import org.eclipse.aether.repository.Authentication;
import org.eclipse.aether.repository.Proxy;
import org.eclipse.aether.repository.RemoteRepository;
import org.eclipse.aether.repository.RepositoryPolicy;
import org.eclipse.aether.spi.connector.ArtifactDownload;
import org.eclipse.aether.spi.connector.RepositoryConnector;
import org.eclipse.aether.spi.connector.checksum.ChecksumAlgorithmFactory;
import org.eclipse.aether.spi.connector.checksum.ChecksumAlgorithmHelper;
import org.eclipse.aether.supplier.RepositorySystemSupplier;
import org.eclipse.aether.supplier.SessionBuilderSupplier;
import org.eclipse.aether.transfer.ArtifactNotFoundException;
import org.eclipse.aether.transfer.ArtifactTransferException;
import org.eclipse.aether.util.repository.AuthenticationBuilder;

/**
 * Puts bundles, and the lists of their pieces, into a Maven repository as Maven does: with
 * checksums and the list of versions.
 */
public final class MavenTarget implements BundleTarget {
  private static final String CHECKSUM_EXTENSION = MavenCoordinates.EXTENSION + ".sha1";

  private static final Retries RETRIES = Retries.defaults();

  private final String group;
  private final RemoteRepository repository;

  /** A target that has not connected yet. */
  public MavenTarget(SourceSettings source) {
    if (source.ca().isPresent()) {
      throw new IllegalArgumentException(
          "--ca does not apply to Maven repositories: name a key store with the"
              + " certificates in JAVA_TOOL_OPTIONS=-Djavax.net.ssl.trustStore=FILE");
    }
    if (!source.hosts().isEmpty()) {
      throw new IllegalArgumentException(
          "--host does not apply to Maven repositories (%s); omit it"
              .formatted(String.join(", ", source.hosts())));
    }
    this.group = MavenCoordinates.group(source.address());
    URI address = MavenCoordinates.repository(source.address());
    RemoteRepository.Builder builder =
        new RemoteRepository.Builder("mirror", "default", Addresses.shown(address));
    if (address.getHost() != null && !"file".equalsIgnoreCase(address.getScheme())) {
      Login.withOptionalPassword(address, source.login(), source.server(), Environment.SYSTEM)
          .read()
          .map(MavenTarget::authentication)
          .ifPresent(builder::setAuthentication);
      Proxies proxies = new Proxies(source.proxy(), Environment.SYSTEM);
      proxies.of(address).ifPresent(at -> builder.setProxy(proxy(at, proxies)));
    }
    this.repository = builder.build();
  }

  /** Whether Maven renames this version when it is deployed, so that no node would find it. */
  public static boolean renames(Version version) {
    return new DefaultArtifact("", "", "", version.toString()).isSnapshot();
  }

  private static Proxy proxy(URI address, Proxies proxies) {
    return new Proxy(
        Proxy.TYPE_HTTP,
        address.getHost(),
        Proxies.port(address),
        proxies.credentials(address).map(MavenTarget::authentication).orElse(null));
  }

  private static Authentication authentication(Credentials login) {
    return new AuthenticationBuilder()
        .addUsername(login.user())
        .addPassword(login.secret())
        .build();
  }

  @Override
  public boolean put(ContentLayout layout, Path file) {
    // Maven's local repository is of no use here, and is deleted with the copied file.
    Path local = file.resolveSibling("maven");
    RepositorySystemSupplier maven = new RepositorySystemSupplier();
    try (RepositorySystem system = maven.get();
        CloseableSession session =
            new SessionBuilderSupplier(system)
                .get()
                .withLocalRepositoryBaseDirectories(local)
                // Preemptive, since some repositories answer 404 or list Basic after other schemes.
                .setConfigProperty(ConfigurationProperties.HTTP_PREEMPTIVE_AUTH, true)
                .setConfigProperty(ConfigurationProperties.HTTP_RETRY_HANDLER_COUNT, RETRIES.max())
                .setConfigProperty(
                    ConfigurationProperties.HTTP_RETRY_HANDLER_INTERVAL,
                    RETRIES.firstPause().multipliedBy(2).toMillis())
                .build();
        RepositoryConnector there =
            maven.getRepositoryConnectorProvider().newRepositoryConnector(session, repository)) {
      Artifact bundle = artifact(layout, MavenCoordinates.EXTENSION, file);
      List<Artifact> missing = missing(there, layout, bundle);
      if (!missing.isEmpty()) {
        system.deploy(session, new DeployRequest().setRepository(repository).setArtifacts(missing));
      }
      return missing.contains(bundle);
    } catch (RepositoryException e) {
      throw new SourceException(
          "%s was rejected by %s: %s".formatted(layout.name(), repository.getUrl(), e.getMessage()),
          e);
    } catch (IOException | UncheckedIOException e) {
      throw new SourceException("cannot upload %s: %s".formatted(layout.name(), e), e);
    }
  }

  /** Checks each file separately, since an earlier attempt may have stopped between them. */
  private List<Artifact> missing(RepositoryConnector there, ContentLayout layout, Artifact bundle)
      throws IOException, ArtifactTransferException {
    List<Artifact> missing = new ArrayList<>();
    if (!exists(there, bundle)) {
      missing.add(bundle);
    } else if (!isSame(there, bundle, artifact(layout, CHECKSUM_EXTENSION, bundle.getPath()))) {
      throw new SourceException(
          "%s is in %s with other content: delete it there, or name another group in '--to'"
              .formatted(bundle, repository.getUrl()));
    }
    Path list = PieceFile.of(bundle.getPath());
    Artifact pieces = artifact(layout, PieceList.ENDING.substring(1), list);
    if (!exists(there, pieces)) {
      PieceFile.write(bundle.getPath());
      if (Files.exists(list)) {
        missing.add(pieces);
      }
    }
    return missing;
  }

  private static boolean exists(RepositoryConnector there, Artifact file)
      throws ArtifactTransferException {
    return isFound(there, download(file).setExistenceCheck(true));
  }

  /** Compares a bundle by the checksum that Maven puts beside it, or whole if there is none. */
  private static boolean isSame(RepositoryConnector there, Artifact bundle, Artifact checksum)
      throws IOException, ArtifactTransferException {
    Path file = bundle.getPath();
    Path found = file.resolveSibling("found");
    if (isFound(there, download(checksum).setPath(found))) {
      String said = Files.readString(found).toLowerCase(Locale.ROOT);
      List<ChecksumAlgorithmFactory> sha1 =
          new RepositorySystemSupplier()
              .getChecksumAlgorithmFactorySelector()
              .selectList(List.of("SHA-1"));
      return ChecksumAlgorithmHelper.calculate(file, sha1).values().stream()
          .allMatch(said::contains);
    }
    return isFound(there, download(bundle).setPath(found)) && Files.mismatch(found, file) < 0;
  }

  private static ArtifactDownload download(Artifact file) {
    return new ArtifactDownload()
        .setArtifact(file)
        .setChecksumPolicy(RepositoryPolicy.CHECKSUM_POLICY_IGNORE);
  }

  private static boolean isFound(RepositoryConnector there, ArtifactDownload download)
      throws ArtifactTransferException {
    there.get(List.of(download), null);
    ArtifactTransferException failure = download.getException();
    if (failure != null && !(failure instanceof ArtifactNotFoundException)) {
      throw failure;
    }
    return failure == null;
  }

  private Artifact artifact(ContentLayout layout, String extension, Path file) {
    MavenCoordinates names = MavenCoordinates.of(group, layout);
    return new DefaultArtifact(names.group(), names.artifact(), extension, names.version())
        .setPath(file);
  }

  @Override
  public void close() {}
}
