package io.mycelium.node.attempt;

import io.mycelium.actors.agent.runner.AttemptLogs;
import io.mycelium.actors.agent.runner.SlotTasks;
import io.mycelium.runtime.Adoptable;
import io.mycelium.runtime.supervisor.SupervisedFolder;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Connects the program of one attempt with its runner, its log and the node's kept attempts. */
final class AdoptableAttempt implements Adoptable {
  private final Adoptions node;
  private final SlotTasks.Adoption adoption;
  private final SlotTasks.Listener runner;
  private final AttemptLogs.Log log;

  /** Null unless an earlier JVM has started the program. */
  private final @Nullable SupervisedFolder found;

  AdoptableAttempt(
      Adoptions node,
      SlotTasks.Adoption adoption,
      SlotTasks.Listener runner,
      AttemptLogs.Log log,
      @Nullable SupervisedFolder found) {
    this.node = node;
    this.adoption = adoption;
    this.runner = runner;
    this.log = log;
    this.found = found;
  }

  @Override
  public Terms terms() {
    return node.terms(adoption);
  }

  @Override
  public boolean resumes() {
    return found != null;
  }

  @Override
  public int port() {
    return found == null ? 0 : found.record().resources().port();
  }

  @Override
  public long loggedLines() {
    return log.lines();
  }

  @Override
  public void declared(String token) {
    runner.declared(token);
  }

  @Override
  public void lost() {
    runner.lost();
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
