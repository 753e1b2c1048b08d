package io.mycelium.testbed;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mycelium.distribution.bundle.BundleReader;
import io.mycelium.distribution.bundle.ComponentSignatureVerifier;
import io.mycelium.distribution.trust.KeyFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** A test publisher, to which the fleet delegates component names. Signs and publishes bundles. */
public final class Publisher {
  private final Verbs verbs;
  private final Path home;
  private final Path work;
  private final List<String> rootOptions;

  Publisher(Verbs verbs, Path home, Path work) {
    this(verbs, home, work, List.of());
  }

  /** The root options tell {@code release delegate} where the root key is. */
  Publisher(Verbs verbs, Path home, Path work, List<String> rootOptions) {
    this.rootOptions = rootOptions;
    this.verbs = verbs;
    this.home = home;
    this.work = work;
  }

  /** The publisher's private key file, generated on first use. */
  public Path key() {
    Path key = work.resolve("publisher.key");
    if (!Files.exists(key)) {
      verbs.done("keys", "generate", work.resolve("publisher").toString());
    }
    return key;
  }

  /** The prepared bundle folder of a first-party component. */
  public Path prepared(String component) {
    return home.resolve("components").resolve(component).resolve("target/bundle");
  }

  /** Signs a prepared component, delegates its name to this publisher, and publishes it. */
  public Path publish(String component, String retention) {
    Path bundle = sign(prepared(component), retention, component + ".bundle");
    delegate(component);
    release(bundle);
    return bundle;
  }

  /**
   * Signs and publishes a component of your own, and returns its name.
   *
   * @param folder a Maven module's {@code target/bundle}, or a folder with a {@code component.yaml}
   */
  public String publish(Path folder) {
    requireComponent(folder);
    Path bundle = work.resolve(UUID.randomUUID() + ".bundle");
    String source = folder.toAbsolutePath().toString();
    verbs.done("bundle", "create", source, "--key", key().toString(), "-o", bundle.toString());
    String component = nameIn(bundle);
    delegate(component);
    release(bundle);
    return component;
  }

  static void requireComponent(Path folder) {
    if (Stream.of("declaration.json", "component.yaml")
        .map(folder::resolve)
        .noneMatch(Files::exists)) {
      throw new FleetException(
          "%s has no component: name the folder of a program, or a module's target/bundle after 'mvn package'"
              .formatted(folder.toAbsolutePath().normalize()));
    }
  }

  private String nameIn(Path bundle) {
    try (BundleReader reader = BundleReader.open(bundle)) {
      return ComponentSignatureVerifier.verify(reader.envelope(), KeyFiles.readPublic(publicKey()))
          .manifest()
          .declaration()
          .component()
          .value();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path publicKey() {
    return work.resolve("publisher.pub");
  }

  private void delegate(String component) {
    Stream<String> delegate = Stream.of("release", "delegate", component, publicKey().toString());
    verbs.done(Stream.concat(delegate, rootOptions.stream()).toArray(String[]::new));
  }

  /** Signs a prepared bundle folder and returns the bundle file. */
  public Path sign(Path prepared, String retention, String file) {
    Path bundle = work.resolve(file);
    verbs.done(
        "bundle",
        "create",
        prepared.toString(),
        "--key",
        key().toString(),
        "--retention",
        retention,
        "-o",
        bundle.toString());
    return bundle;
  }

  /** Signs the component as this version, with an extra file so that its content differs. */
  public Path signChanged(String component, String version, String retention) {
    Path prepared = prepared(component);
    Path folder = work.resolve(component + "-" + version);
    try (Stream<Path> files = Files.walk(prepared)) {
      // Files.copy would keep the permissions of a read-only installation.
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path copy = folder.resolve(prepared.relativize(file).toString());
        Files.createDirectories(copy.resolveSibling(""));
        Files.write(copy, Files.readAllBytes(file));
      }
      Path declaration = folder.resolve("declaration.json");
      ObjectNode declared = (ObjectNode) Json.parse(Files.readString(declaration));
      Files.writeString(declaration, Json.write(declared.put("version", version)));
      Files.writeString(folder.resolve("content/CHANGES"), "This release changes nothing.\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return sign(folder, retention, component + "-" + version + ".bundle");
  }

  /** Publishes a bundle whose component name is already delegated to this publisher. */
  public void release(Path bundle) {
    verbs.done("release", "publish", bundle.toString(), "--key", key().toString());
  }
}
