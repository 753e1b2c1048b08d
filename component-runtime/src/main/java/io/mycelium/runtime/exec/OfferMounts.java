package io.mycelium.runtime.exec;

import io.mycelium.distribution.bundle.Image;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where a sandbox shows the files of its machine that a program has asked for.
 *
 * @param words bubblewrap's
 * @param places the paths in the sandbox of the device files and library folders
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
    List<String> system = slot.images().isEmpty() ? List.of() : OF_PROCESSORS;
    for (HostOffer.Kind kind : HostOffer.Kind.values()) {
      for (String name : kind.askedIn(slot.program().sandbox())) {
        HostOffers.Found found =
            slot.node().sandbox().offers().require(kind, name, slot.request().component());
        words.addAll(found.offer().mount(found.path().real()));
        if (kind == HostOffer.Kind.DEVICES) {
          parts.addAll(found.parts());
          system = found.parts().size() > 1 ? OF_DRIVERS : system;
        }
      }
    }
    words.addAll(systemMounts(system, slot.root().isPresent()));
    // Sorted, so that no folder covers a file in it.
    Map<Path, HostOffer.Part> placed = new TreeMap<>();
    parts.forEach(part -> placed.put(place(slot, part), part));
    placed.forEach(
        (at, part) ->
            words.addAll(
                List.of(
                    isLibrary(part) ? "--ro-bind" : "--dev-bind",
                    part.found().real().toString(),
                    at.toString())));
    return new OfferMounts(
        words,
        List.copyOf(placed.keySet()),
        parts.stream()
            .filter(OfferMounts::isLibrary)
            .map(part -> place(slot, part))
            .distinct()
            .toList());
  }

  private static boolean isLibrary(HostOffer.Part part) {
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
        || (isLibrary(part) && root.hasFolder(path));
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
