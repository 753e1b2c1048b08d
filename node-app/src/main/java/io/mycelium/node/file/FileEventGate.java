package io.mycelium.node.file;

import io.mycelium.api.Version;
import io.mycelium.audit.views.VersionGate;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.persistence.JournalUnavailableException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Fails while some node can't read events that name files. Blocks until it has passed once. */
public final class FileEventGate implements Runnable {
  private static final Version SINCE = Version.parse("0.2.0");

  private final CompletableFuture<VersionGate> gate = new CompletableFuture<>();
  private final String what;
  private final BooleanSupplier hasOldMember;
  private volatile boolean passed;
  private CompletableFuture<Optional<Outcome.Refused>> check =
      CompletableFuture.completedFuture(Optional.empty());

  /** A gate whose refusal has the subject {@code what}. */
  public FileEventGate(String what, BooleanSupplier hasOldMember) {
    this.what = what;
    this.hasOldMember = hasOldMember;
  }

  /** Hands over the fleet's gate, which is made after the node's features. */
  public void connect(VersionGate fleet) {
    gate.complete(fleet);
  }

  @Override
  public void run() {
    if (passed && !hasOldMember.getAsBoolean()) {
      return;
    }
    Optional<Outcome.Refused> refusal = check().join();
    passed = refusal.isEmpty();
    if (refusal.isPresent()) {
      throw new FileStoreException(
          refusal.get().reason() == Outcome.Reason.UNAVAILABLE
              ? FileStoreException.Reason.UNAVAILABLE
              : FileStoreException.Reason.INVALID,
          refusal.get().message());
    }
  }

  /** A check asks every node's entity, so callers that come together share one. */
  private synchronized CompletableFuture<Optional<Outcome.Refused>> check() {
    if (check.isDone()) {
      check = CompletableFuture.supplyAsync(this::refusal, Thread::startVirtualThread);
    }
    return check;
  }

  private Optional<Outcome.Refused> refusal() {
    try {
      return gate.join().refusal(what, SINCE);
    } catch (UnavailableException | JournalUnavailableException e) {
      return Optional.of(
          new Outcome.Refused(Outcome.Reason.UNAVAILABLE, String.valueOf(e.getMessage())));
    }
  }
}
