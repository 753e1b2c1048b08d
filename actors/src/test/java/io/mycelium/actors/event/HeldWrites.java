package io.mycelium.actors.event;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.persistence.testkit.JournalOperation;
import org.apache.pekko.persistence.testkit.ProcessingResult;
import org.apache.pekko.persistence.testkit.ProcessingSuccess;
import org.apache.pekko.persistence.testkit.StorageFailure;
import org.apache.pekko.persistence.testkit.WriteEvents;
import org.apache.pekko.persistence.testkit.javadsl.PersistenceTestKit;

/** Holds up each write to the test kit's journal until the test gives it an outcome. */
public final class HeldWrites {
  private final BlockingQueue<List<Object>> writes = new LinkedBlockingQueue<>();
  private final BlockingQueue<ProcessingResult> outcomes = new LinkedBlockingQueue<>();

  /** Holds writes until the journal's policy is reset. */
  public HeldWrites(PersistenceTestKit journal) {
    journal.withPolicy(this::heldUp);
  }

  /** Waits for the next write, and returns its events. */
  public List<Object> next() {
    return take(writes);
  }

  /** Lets one write succeed. */
  public void store() {
    outcomes.add(ProcessingSuccess.getInstance());
  }

  /** Lets one write fail. */
  public void fail() {
    outcomes.add(StorageFailure.create());
  }

  private ProcessingResult heldUp(String unusedId, JournalOperation operation) {
    if (!(operation instanceof WriteEvents write)) {
      return ProcessingSuccess.getInstance();
    }
    writes.add(write.getBatch());
    return take(outcomes);
  }

  private static <T> T take(BlockingQueue<T> queue) {
    try {
      return Objects.requireNonNull(queue.poll(10, TimeUnit.SECONDS));
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
