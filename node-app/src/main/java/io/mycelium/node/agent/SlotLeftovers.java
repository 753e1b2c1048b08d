package io.mycelium.node.agent;

import io.mycelium.distribution.FileTree;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.runtime.confinement.LeaseFiles;
import io.mycelium.runtime.confinement.NodeLease;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The working and scratch folders of slots that a node could not unload, because it crashed. */
final class SlotLeftovers {
  private static final Logger LOG = LoggerFactory.getLogger(SlotLeftovers.class);

  private SlotLeftovers() {}

  /**
   * Deletes the folders before the first load. Those of continuing attempts stay until a later
   * start.
   */
  static void delete(NodeFolders folders, long nowNanos) {
    List<String> kept =
        new LeaseFiles(folders.processes())
            .read().stream()
                .flatMap(lease -> lease.continuingAt(nowNanos).stream())
                .map(SlotLeftovers::slot)
                .toList();
    for (Path parent : List.of(folders.processes(), folders.scratch())) {
      if (Files.isDirectory(parent)) {
        deleteIn(parent, kept);
      }
    }
  }

  private static String slot(NodeLease.Continuing attempt) {
    return attempt.component() + "-" + attempt.generation();
  }

  private static void deleteIn(Path parent, List<String> kept) {
    try (DirectoryStream<Path> slots = Files.newDirectoryStream(parent, Files::isDirectory)) {
      for (Path slot : slots) {
        if (!kept.contains(slot.getFileName().toString())) {
          FileTree.delete(slot);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.warn(
          "can't empty {} now, and will try again at the next start: {}", parent, e.toString());
    }
  }
}
