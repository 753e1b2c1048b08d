package io.mycelium.runtime.exec;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.distribution.DurableFile;
import io.mycelium.distribution.FileTree;
import io.mycelium.distribution.bundle.Image;
import io.mycelium.distribution.bundle.SandboxSpec;
import io.mycelium.runtime.AttemptSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The folders that keep the volumes of an image for a resident, each filled from the image at
 * first.
 *
 * <p>INVARIANT: no program can put a link on the way to such a folder or its mount point, since
 * bubblewrap would follow it. So the folders are outside the state folder, and a volume below
 * another one gets no mount.
 */
record ImageVolumes(ProgramSlot.Parts slot, ImageTree root, OfferMounts offers, Path workdir) {
  /** No volume's folder has this name. */
  private static final String DRAFT = "@new";

  private static final List<String> OF_SANDBOX = List.of("/proc", "/dev", "/sys", "/mycelium");

  /** The folder {@code COMPONENT@RESIDENT} beside the state folder, if the attempt has volumes. */
  static Optional<Path> folder(ProgramSlot.Parts slot, AttemptSpec attempt) {
    return attempt.options().resident().isEmpty() || slot.program().sandbox().volumes().isEmpty()
        ? Optional.empty()
        : Optional.of(
            Path.of(
                slot.request().storage().data().toAbsolutePath()
                    + "@"
                    + attempt.options().resident()));
  }

  /** Creates the missing folders, and returns bubblewrap's words. Refuses a service's replica. */
  List<String> mounts(AttemptSpec attempt) throws AttemptException, IOException {
    Optional<Path> all = folder(slot, attempt);
    if (all.isEmpty()) {
      // A service may have come to this release after it was added.
      Optional<String> refusal = slot.program().sandbox().refusalOfService();
      if (attempt.options().standing() && !attempt.isCheck() && refusal.isPresent()) {
        throw AttemptException.notStarted(refusal.get());
      }
      return List.of();
    }
    Map<Path, String> placed = new TreeMap<>();
    for (String volume : slot.program().sandbox().volumes()) {
      placed.putIfAbsent(place(volume), volume);
    }
    List<String> words = new ArrayList<>();
    for (Map.Entry<Path, String> each : placed.entrySet()) {
      Path place = each.getKey();
      if (placed.keySet().stream().filter(place::startsWith).count() == 1) {
        Path kept = all.get().resolve(SandboxSpec.folderOf(each.getValue()));
        if (Files.notExists(kept)) {
          fill(kept, place);
        }
        words.addAll(Sandbox.mount("--bind", kept, place));
      }
    }
    return words;
  }

  private Path place(String volume) throws AttemptException, IOException {
    Path place = root.withoutLinks(Path.of(volume));
    if (otherMounts().anyMatch(other -> other.startsWith(place) || place.startsWith(other))) {
      throw unmountable(volume, "the sandbox has its own files there");
    }
    if (!root.hasFolder(place) && !(root.writable() && root.lacks(place))) {
      throw unmountable(volume, "the image has no folder there");
    }
    return place;
  }

  private Stream<Path> otherMounts() {
    Stream<String> conda =
        slot.images().stream().filter(ImageTree::conda).map(_ -> Image.CONDA_PREFIX);
    return Stream.concat(
        Stream.of(OF_SANDBOX.stream(), ImageTree.NETWORK_FILES.stream(), conda)
            .flatMap(paths -> paths.map(Path::of)),
        offers.places().stream());
  }

  private static AttemptException unmountable(String volume, String why) {
    return AttemptException.notStarted(
        "the volume %s can't be kept, since %s: change the image, or list the volume in 'scratch-volumes' of component.yaml"
            .formatted(volume, why));
  }

  /** The folder appears whole or not at all, also after a power loss. */
  private void fill(Path kept, Path place) throws IOException {
    Path draft = ProgramFolders.createPrivate(kept.resolveSibling("")).resolve(DRAFT);
    FileTree.delete(draft);
    if (root.hasFolder(place)) {
      copy(Path.of(root.path() + place.toString()), draft);
    } else {
      Files.createDirectory(draft);
    }
    if (workdir.startsWith(place) && root.lacks(workdir)) {
      Files.createDirectories(draft.resolve(place.relativize(workdir)));
    }
    AtomicFile.rename(draft, kept);
    DurableFile.force(kept.resolveSibling(""));
  }

  private static void copy(Path from, Path to) throws IOException {
    List<Path> names;
    try (Stream<Path> files = Files.walk(from)) {
      names = files.map(from::relativize).toList();
    }
    for (Path name : names) {
      Files.copy(from.resolve(name), to.resolve(name), COPY_ATTRIBUTES, NOFOLLOW_LINKS);
    }
    DurableFile.forceAll(
        names.stream().map(to::resolve).filter(file -> !Files.isSymbolicLink(file)).toList());
  }
}
