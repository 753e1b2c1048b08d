package io.mycelium.runtime.exec;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.SandboxSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A folder or device file that a machine offers to programs under a name.
 *
 * @param writable whether programs may change a folder; a device is always open for both
 * @param components the programs that may ask for it
 */
public record HostOffer(
    Kind kind, String name, Path path, boolean writable, List<ComponentId> components) {
  /** What is offered. */
  public enum Kind {
    /** Folders. */
    FOLDERS,
    /** Device files. */
    DEVICES;

    /** Its name in {@code component.yaml}, in the settings and in the sandbox. */
    public String key() {
      return name().toLowerCase(Locale.ROOT);
    }

    List<String> askedIn(SandboxSpec spec) {
      return this == FOLDERS ? spec.folders() : spec.devices();
    }

    /** No operator can declare such a capability, because of its colon. */
    String capability(String name, ComponentId component) {
      return key() + "." + name + ":" + component;
    }
  }

  /** Refuses a malformed name, a relative path, and an offer to nobody. */
  public HostOffer {
    SandboxSpec.checkNames(List.of(name));
    if (!path.isAbsolute() || components.isEmpty()) {
      throw new IllegalArgumentException("it needs an absolute path and at least one component");
    }
    path = path.normalize();
    components = List.copyOf(components);
  }

  /** The capabilities that a node needs for a release. */
  public static List<String> neededBy(Manifest release) {
    if (!release.needsSandbox()) {
      return List.of();
    }
    SandboxSpec spec = release.program().orElseThrow().sandbox();
    return Stream.concat(
            Stream.of(Sandbox.CAPABILITY),
            Stream.of(Kind.values())
                .flatMap(
                    kind ->
                        kind.askedIn(spec).stream()
                            .map(name -> kind.capability(name, release.component()))))
        .toList();
  }

  /** How a node gets a capability; empty unless that stands for an offer. */
  public static Optional<String> remedyFor(String capability) {
    String[] parts = capability.split(":", 2);
    return parts.length < 2
        ? Optional.empty()
        : Optional.of(
            "add 'mycelium.programs.%s { path = \"/PATH\", components = [%s] }' to the machine's mycelium.conf, and restart the node"
                .formatted(parts[0], parts[1]));
  }

  /** One capability for each of its components. */
  public List<String> capabilities() {
    return components.stream().map(component -> kind.capability(name, component)).toList();
  }

  /** Why no program can get it now; empty if one can. May block. */
  public String problem(Path fleet) {
    try {
      Path real = path.toRealPath();
      BasicFileAttributes file = Files.readAttributes(real, BasicFileAttributes.class);
      if (real.startsWith(fleet.toRealPath()) || fleet.toRealPath().startsWith(real)) {
        return "%s overlaps the fleet's directory, which programs must not see: offer a folder beside it"
            .formatted(path);
      }
      if (kind == Kind.FOLDERS ? !file.isDirectory() : !file.isOther()) {
        return "%s is no %s: correct %s"
            .formatted(path, kind == Kind.FOLDERS ? "folder" : "device file", setting());
      }
      return Files.isReadable(real) && (!writable || Files.isWritable(real))
          ? ""
          : "the node's user can't %s %s: give it access"
              .formatted(writable ? "read and write" : "read", path);
    } catch (IOException e) {
      return "%s does not exist or is out of reach: attach it, or correct %s"
          .formatted(path, setting());
    }
  }

  String setting() {
    return "mycelium.programs.%s.%s".formatted(kind.key(), name);
  }

  /** Bubblewrap's words for it. */
  List<String> mount() {
    return List.of(
        kind == Kind.DEVICES ? "--dev-bind" : writable ? "--bind" : "--ro-bind",
        path.toString(),
        "/mycelium/%s/%s".formatted(kind.key(), name));
  }
}
