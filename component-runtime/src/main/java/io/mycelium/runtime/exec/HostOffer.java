package io.mycelium.runtime.exec;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.SandboxSpec;
import java.io.File;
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
 * @param driver what programs get with a device
 * @param exclusive whether only one attempt on the machine may have the device at a time
 * @param samePath whether programs also see a folder at its path on the machine
 */
public record HostOffer(
    Kind kind,
    String name,
    Path path,
    boolean writable,
    List<ComponentId> components,
    Driver driver,
    boolean exclusive,
    boolean samePath) {
  private static final int FILE_TYPE = 0170000;
  private static final int CHARACTER_DEVICE = 0020000;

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

  /**
   * The files that a device's driver needs.
   *
   * @param otherPaths further device files, which several offers may share
   * @param libraries folders of shared libraries
   */
  public record Driver(List<Path> otherPaths, List<Path> libraries) {
    static final Driver NONE = new Driver(List.of(), List.of());

    /** Refuses a relative path, and one that {@code LD_LIBRARY_PATH} can't hold. */
    public Driver {
      otherPaths = absolute(otherPaths);
      libraries = absolute(libraries);
      for (Path each : libraries) {
        if (each.toString().chars().anyMatch(c -> ":;$".indexOf(c) >= 0)) {
          throw new IllegalArgumentException(
              "the library folder %s may not have ':', ';' or '$' in its path".formatted(each));
        }
      }
    }

    private static List<Path> absolute(List<Path> paths) {
      for (Path each : paths) {
        if (!each.isAbsolute()) {
          throw new IllegalArgumentException("'%s' is no absolute path".formatted(each));
        }
      }
      return paths.stream().map(Path::normalize).distinct().toList();
    }
  }

  /** A path of an offer, and how the kernel has resolved it. */
  record Part(Kind kind, Path path, HostPath found) {}

  /** Refuses a malformed name, an offer to nobody, and a path that is relative or is taken. */
  public HostOffer {
    SandboxSpec.checkNames(List.of(name));
    if (!path.isAbsolute() || components.isEmpty()) {
      throw new IllegalArgumentException("it needs an absolute path and at least one component");
    }
    path = path.normalize();
    components = List.copyOf(components);
    Optional<Path> hidden = samePath ? OfferMounts.hiddenBy(path) : Optional.empty();
    if (hidden.isPresent()) {
      throw new IllegalArgumentException(
          "with same-path, %s would hide the sandbox's own %s: offer another folder, or leave same-path out"
              .formatted(path, hidden.get()));
    }
  }

  /** An offer of one path, which any number of attempts may have. */
  public HostOffer(
      Kind kind, String name, Path path, boolean writable, List<ComponentId> components) {
    this(kind, name, path, writable, components, Driver.NONE, false, false);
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
            "add 'mycelium.programs.%s { path = \"/PATH\", components = [%s] }' to the machine's mycelium.conf, and run 'mycelium restart' there"
                .formatted(parts[0], parts[1]));
  }

  /** A warning if programs that are not named can read the folder, or a part of it. */
  public Optional<String> visibilityWarning(List<Path> visiblePaths) {
    return Stream.concat(Sandbox.SYSTEM.stream().map(Path::of), visiblePaths.stream())
        .filter(visible -> path.startsWith(visible) || visible.startsWith(path))
        .findFirst()
        .map(
            visible ->
                "%s overlaps %s, which every program without an image can read: to keep it to %s, move it out of the system's folders and of visible-paths"
                    .formatted(setting(), visible, components));
  }

  /** One capability for each of its components. */
  public List<String> capabilities() {
    return components.stream().map(component -> kind.capability(name, component)).toList();
  }

  /**
   * Finds the offered files. Blocks for as long as a file server does not answer.
   *
   * @param trusted the paths that every sandbox shows, and those of the code that the node runs
   */
  HostOffers.Found inspect(Path fleet, List<Path> trusted) {
    List<Part> parts =
        Stream.of(
                parts(kind, List.of(path)),
                parts(Kind.DEVICES, driver.otherPaths()),
                parts(Kind.FOLDERS, driver.libraries()))
            .flatMap(each -> each)
            .toList();
    return new HostOffers.Found(
        this,
        parts,
        parts.stream()
            .map(part -> problem(part, fleet, trusted))
            .filter(problem -> !problem.isEmpty())
            .findFirst()
            .orElse(""));
  }

  private static Stream<Part> parts(Kind kind, List<Path> paths) {
    return paths.stream().map(each -> new Part(kind, each, HostPath.of(each)));
  }

  private String problem(Part part, Path fleet, List<Path> trusted) {
    HostPath found = part.found();
    boolean isFolder = part.kind() == Kind.FOLDERS;
    BasicFileAttributes file = found.file();
    if (file == null) {
      return "%s does not exist or is out of reach: attach it, or correct %s"
          .formatted(part.path(), setting());
    }
    MountTable mounts = MountTable.read();
    if (withItsLinks(fleet)
        .map(HostPath::of)
        .anyMatch(
            own ->
                found.overlaps(own)
                    || (own.file() != null && mounts.overlap(found.real(), own.real())))) {
      return "%s overlaps the fleet's directory, which programs must not see: offer a folder beside it"
          .formatted(part.path());
    }
    if (isFolder ? !file.isDirectory() : !isCharacterDevice(found.real())) {
      return "%s is no %s: correct %s"
          .formatted(part.path(), isFolder ? "folder" : "character device", setting());
    }
    // The program of another node may have made the link, through a folder that is offered there.
    if (isFolder && !found.real().equals(part.path())) {
      return "%s leads through a link, which someone could redirect: if %s is the folder that you mean, name that in %s"
          .formatted(part.path(), found.real(), setting());
    }
    if (!Files.isReadable(found.real()) || (writable && !Files.isWritable(found.real()))) {
      return "the node's user can't %s %s: give it access"
          .formatted(writable ? "read and write" : "read", part.path());
    }
    if (driver.libraries().contains(part.path())
        && Files.exists(found.real().resolve("libc.so.6"))) {
      return "%s holds the C library, which would replace that of an image: copy the driver's libraries into a folder of their own, and name that in %s"
          .formatted(part.path(), setting());
    }
    return trusted.stream()
        .filter(each -> writable && HostPath.of(each).leadsThrough(found))
        .findFirst()
        .map(each -> nesting(each.toString()))
        .orElse("");
  }

  /** An operator may have moved a part of the fleet's directory to another disk. */
  private static Stream<Path> withItsLinks(Path fleet) {
    Path nodes = fleet.resolve("nodes");
    return Stream.concat(
        Stream.of(fleet),
        Stream.concat(Stream.of(fleet, nodes), entriesOf(nodes))
            .flatMap(HostOffer::entriesOf)
            .filter(Files::isSymbolicLink));
  }

  private static Stream<Path> entriesOf(Path folder) {
    return Stream.ofNullable(folder.toFile().listFiles()).flatMap(Stream::of).map(File::toPath);
  }

  /** A block device could hold the fleet's directory. */
  private static boolean isCharacterDevice(Path file) {
    try {
      return ((int) Files.getAttribute(file, "unix:mode") & FILE_TYPE) == CHARACTER_DEVICE;
    } catch (IOException e) {
      return false;
    }
  }

  /** The refusal of a path that leads through this writable folder. */
  String nesting(String inner) {
    return "%s lies inside the writable %s, or a link on its way does: offer folders that are side by side"
        .formatted(inner, setting());
  }

  String setting() {
    return "mycelium.programs.%s.%s".formatted(kind.key(), name);
  }

  /** Where every program that asks for the offer sees it. */
  Path namedPlace() {
    return Path.of("/mycelium", kind.key(), name);
  }

  /** Bubblewrap's words for the offer, whose path leads to this file. */
  List<String> mount(Path real, Path at) {
    return List.of(
        kind == Kind.DEVICES ? "--dev-bind" : writable ? "--bind" : "--ro-bind",
        real.toString(),
        at.toString());
  }
}
