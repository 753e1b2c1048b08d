package io.mycelium.node.attempt;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.node.log.LogFolder;
import io.mycelium.runtime.mask.MaskFile;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The adoptable attempts that earlier JVMs of this node have left, as its start finds them. */
public record FoundAttempts(List<SupervisedFolder> folders) {
  private static final Logger LOG = LoggerFactory.getLogger(FoundAttempts.class);

  /**
   * Makes sure that those are paused or may continue, and removes all other attempts. Call it
   * before the node cleans any folder, and before it asks for an incarnation, which ends the last
   * one.
   */
  public static FoundAttempts in(Path root, LogFolder logs) {
    List<SupervisedFolder> all = SupervisedFolder.allIn(root);
    all.forEach(FoundAttempts::completeMask);
    var _ = SupervisedFolder.pauseAll(all);
    List<SupervisedFolder> adoptable = new ArrayList<>();
    Set<Path> kept = new HashSet<>();
    for (SupervisedFolder folder : all) {
      if (!folder.hasProcesses()) {
        folder.deleteSecrets();
      }
      if (folder.isAdoptable() && !folder.usesDeletedJava() && keepFiles(folder)) {
        adoptable.add(folder);
        kept.addAll(List.of(folder.path(), filesOf(folder)));
      } else {
        LOG.info("the program in {} can't go on", folder.path());
        var _ = folder.kill();
      }
    }
    AttemptStore.recover(root, logs, kept);
    return new FoundAttempts(List.copyOf(adoptable));
  }

  private static void completeMask(SupervisedFolder folder) {
    try {
      new MaskFile(folder.path()).complete();
    } catch (IOException e) {
      LOG.warn("the output in {} may stay unmasked: {}", folder.path(), e.toString());
    }
  }

  /** The place of the component's files, which the attempts of one former slot share. */
  static Path filesOf(SupervisedFolder folder) {
    return folder.path().resolveSibling(".files-" + folder.record().resources().filesInode());
  }

  /** Moves them out of the way of new slots. A sandbox's mount follows the folder. */
  private static boolean keepFiles(SupervisedFolder folder) {
    Path files = folder.record().resources().files();
    try {
      if (folder.hasProcesses() && !Files.exists(filesOf(folder))) {
        var _ = files.toFile().setWritable(true);
        AtomicFile.rename(files, filesOf(folder));
      }
      return true;
    } catch (IOException e) {
      LOG.warn("the files of the program in {} can't be kept: {}", folder.path(), e.toString());
      return false;
    }
  }

  /** The trees of their images. */
  public Set<Path> images() {
    return folders.stream()
        .flatMap(folder -> folder.record().resources().images().stream())
        .collect(Collectors.toSet());
  }
}
