package io.mycelium.node.attempt;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.runtime.Adoptable;
import io.mycelium.runtime.AttemptSpec;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Connects a program that may outlive this JVM with the node's kept attempts.
 *
 * @param found null unless an earlier JVM has started the program
 */
record AdoptableAttempt(
    Adoptions node,
    AttemptSpec.Adoption adoption,
    AttemptLogs.Log log,
    @Nullable SupervisedFolder found) {

  /** The settings with which the runtime supervises the program. */
  Adoptable adoptable() {
    int port = found == null ? 0 : found.record().resources().port();
    return node.adoptable(adoption, port, log::lines);
  }

  /** Kills a found program that its slot has not taken, for example after an early cancel. */
  void endProcesses() {
    if (found != null && found.hasProcesses()) {
      var _ = found.kill();
    }
  }

  /** Leaves the folder to {@link KeptAttempts#ended}; false if the caller has to delete it. */
  boolean keep(Path folder, CompletableFuture<Void> inUse) {
    Optional<SupervisedFolder> supervised =
        Optional.ofNullable(found).or(() -> SupervisedFolder.open(folder));
    supervised.ifPresent(ended -> node.kept().ended(ended, log, inUse));
    return supervised.isPresent();
  }
}
