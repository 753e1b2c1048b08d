package io.mycelium.testbed;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
    Stream<String> delegate =
        Stream.of("release", "delegate", component, work.resolve("publisher.pub").toString());
    verbs.done(Stream.concat(delegate, rootOptions.stream()).toArray(String[]::new));
    release(bundle);
    return bundle;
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
