package io.mycelium.runtime.exec;

import io.mycelium.distribution.bundle.Image;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where a sandbox shows the files of its machine that a program has asked for.
 *
 * @param words bubblewrap's
 * @param places the paths in the sandbox of the device files, the library folders, and the folders
 *     with {@code same-path}
 * @param libraries those of the library folders alone
 */
record OfferMounts(List<String> words, List<Path> places, List<Path> libraries) {
  /** Holds the files that can't be at their own paths. */
  private static final String ELSEWHERE = "/mycelium/host";

  /** The sandbox has its own files there. */
  private static final List<String> RESERVED =
      List.of(
          "/mycelium", "/proc", "/sys", "/dev/pts", "/dev/ptmx", "/dev/shm", Image.CONDA_PREFIX);

  /** Numerical libraries on ARM abort without it. */
  private static final List<String> OF_PROCESSORS = List.of("/sys/devices/system/cpu");

  /** Drivers find their hardware and kernel modules there. */
  private static final List<String> OF_DRIVERS =
      List.of("/sys/bus", "/sys/class", "/sys/dev", "/sys/devices", "/sys/module");

  /** Blocks while the offers are inspected. */
  static OfferMounts of(ProgramSlot.Parts slot) throws AttemptException {
    List<String> words = new ArrayList<>();
    List<HostOffer.Part> parts = new ArrayList<>();
    // Sorted, so that no folder covers a file in it.
    Map<Path, List<String>> placed = new TreeMap<>();
    List<String> system = slot.images().isEmpty() ? List.of() : OF_PROCESSORS;
    for (HostOffer.Kind kind : HostOffer.Kind.values()) {
      for (String name : kind.askedIn(slot.program().sandbox())) {
        HostOffers.Found found =
            slot.node().sandbox().offers().require(kind, name, slot.request().component());
        words.addAll(found.offer().mount(found.path().real(), found.offer().namedPlace()));
        if (found.offer().samePath()) {
          placed.put(found.offer().path(), atSamePath(slot, found));
        }
        if (kind == HostOffer.Kind.DEVICES) {
          parts.addAll(found.parts());
          system = found.parts().size() > 1 ? OF_DRIVERS : system;
        }
      }
    }
    words.addAll(systemMounts(system, slot.root().isPresent()));
    for (HostOffer.Part part : parts) {
      Path at = place(slot, part);
      placed.put(
          at, Sandbox.mount(isFolder(part) ? "--ro-bind" : "--dev-bind", part.found().real(), at));
    }
    placed.values().forEach(words::addAll);
    return new OfferMounts(
        words,
        List.copyOf(placed.keySet()),
        parts.stream()
            .filter(OfferMounts::isFolder)
            .map(part -> place(slot, part))
            .distinct()
            .toList());
  }

  /** The folder of the sandbox that a folder mounted at this path would cover or lie in. */
  static Optional<Path> hiddenBy(Path path) {
    Stream<Path> closed =
        Stream.concat(RESERVED.stream(), Stream.of("/dev", "/etc"))
            .map(Path::of)
            .filter(each -> path.startsWith(each) || each.startsWith(path));
    Stream<Path> covered =
        Stream.concat(
                Stream.of(ProgramFolders.SANDBOXED.temporary()),
                Sandbox.SYSTEM.stream()
                    .flatMap(each -> Stream.of(Path.of(each), Path.of("/usr", each))))
            .filter(each -> each.startsWith(path));
    return Stream.concat(closed, covered).findFirst();
  }

  private static List<String> atSamePath(ProgramSlot.Parts slot, HostOffers.Found found)
      throws AttemptException {
    HostOffer offer = found.offer();
    if (!hasMountPoint(slot, found.parts().getFirst())) {
      throw AttemptException.notStarted(
          "%s can't be at %s, since the image has a link or a file on the way there, or is read-only and lacks that folder: build the image with the folder"
              .formatted(offer.setting(), offer.path()));
    }
    return offer.mount(found.path().real(), offer.path());
  }

  private static boolean isFolder(HostOffer.Part part) {
    return part.kind() == HostOffer.Kind.FOLDERS;
  }

  /** An image may be read-only, so its mount points are made in an empty file system. */
  private static List<String> systemMounts(List<String> folders, boolean inImage) {
    List<String> words = new ArrayList<>();
    folders.forEach(each -> words.addAll(List.of("--ro-bind-try", each, each)));
    if (inImage) {
      words.addAll(0, List.of("--tmpfs", "/sys"));
      words.addAll(List.of("--remount-ro", "/sys"));
    }
    return words;
  }

  private static Path place(ProgramSlot.Parts slot, HostOffer.Part part) {
    return hasMountPoint(slot, part) ? part.path() : Path.of(ELSEWHERE + part.path());
  }

  /** Bubblewrap would follow a link on the way to a mount point, even out of the sandbox. */
  private static boolean hasMountPoint(ProgramSlot.Parts slot, HostOffer.Part part) {
    Path path = part.path();
    Path temporary = ProgramFolders.SANDBOXED.temporary();
    if (temporary.startsWith(path)
        || RESERVED.stream()
            .map(Path::of)
            .anyMatch(each -> path.startsWith(each) || each.startsWith(path))) {
      return false;
    }
    ImageTree root = slot.root().orElse(null);
    if (root == null) {
      return path.equals(part.found().real())
          || Objects.requireNonNull(slot.sandbox()).visible().stream().noneMatch(path::startsWith);
    }
    return path.startsWith("/dev")
        || path.startsWith(temporary)
        || (root.writable() && root.lacks(path))
        || (isFolder(part) && root.hasFolder(path));
  }

  /** These variables, with the library folders after the program's own. */
  Map<String, String> addTo(Map<String, String> variables) {
    Map<String, String> all = new TreeMap<>(variables);
    if (!libraries.isEmpty()) {
      all.compute(
          "LD_LIBRARY_PATH",
          (_, own) ->
              Stream.concat(Stream.ofNullable(own), libraries.stream().map(Path::toString))
                  .filter(each -> !each.isEmpty())
                  .collect(Collectors.joining(":")));
    }
    return all;
  }
}
