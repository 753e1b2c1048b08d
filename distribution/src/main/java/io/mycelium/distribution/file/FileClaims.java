package io.mycelium.distribution.file;

import io.mycelium.distribution.Digest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The files that work on this node has stored, and that its events may not name yet. An erasure
 * leaves them. Claims are in memory only, like the requests and outcomes that they serve.
 * Thread-safe.
 */
public final class FileClaims {
  /** The owner of a submission's claims. No task has this id. */
  public static final String SUBMISSION = "a submission in progress";

  /** Precedes a task's id in the owner of a claim that counts until the task is erased. */
  public static final String LATE = "late ";

  /** The time that work is given to name a file, once it has stored it or has ended. */
  public static final Duration NAMED_WITHIN = Duration.ofMinutes(2);

  /** A node is not told when an outcome is recorded, so it keeps older claims up to this size. */
  private static final long MAX_BYTES = 2 << 20;

  private static final ScopedValue<List<Runnable>> RELEASES = ScopedValue.newInstance();

  private final Set<Claim> ofSubmissions = new HashSet<>();
  private final Map<String, Hold> ofRunning = new HashMap<>();
  private final Deque<Ended> ofEnded = new ArrayDeque<>();
  private final LongSupplier nowMs;
  private long bytes;

  /** The claims of a task that has attempts on this node. */
  private static final class Hold {
    private final List<Claim> claims = new ArrayList<>();
    private int attempts;
  }

  private record Ended(List<Claim> claims, long atMs) {
    long bytes() {
      return claims.stream().mapToLong(Claim::bytes).sum();
    }
  }

  private static final class Claim {
    private final String owner;
    private final long[] keys;

    Claim(String owner, Collection<StoredFile> files) {
      this.owner = owner;
      this.keys = files.stream().map(StoredFile::digest).mapToLong(FileClaims::keyOf).toArray();
    }

    long bytes() {
      return 128 + (long) Long.BYTES * keys.length;
    }
  }

  FileClaims(LongSupplier nowMs) {
    this.nowMs = nowMs;
  }

  /** 64 bits of a digest. A collision can only make a file stay. */
  private static long keyOf(Digest digest) {
    return HexFormat.fromHexDigitsToLong(digest.hex(), 0, 16);
  }

  /** Runs a submission. The files that this thread keeps meanwhile are claimed until it returns. */
  public static <T> T during(Supplier<T> submission) {
    List<Runnable> releases = new ArrayList<>();
    try {
      return ScopedValue.where(RELEASES, releases).call(submission::get);
    } finally {
      releases.forEach(Runnable::run);
    }
  }

  /** Claims files for the submission that this thread runs, if it runs one. */
  public synchronized void addInputs(Collection<StoredFile> files) {
    if (RELEASES.isBound()) {
      Claim claim = new Claim(SUBMISSION, files);
      ofSubmissions.add(claim);
      RELEASES.get().add(() -> release(claim));
    }
  }

  private synchronized void release(Claim claim) {
    ofSubmissions.remove(claim);
  }

  /** Keeps all claims of a task while its attempt runs. Run the result once, at the end. */
  public synchronized Runnable hold(String task) {
    Hold hold = ofRunning.computeIfAbsent(task, _ -> new Hold());
    hold.attempts++;
    return () -> endAttempt(task, hold);
  }

  private synchronized void endAttempt(String task, Hold hold) {
    hold.attempts--;
    if (hold.attempts == 0) {
      ofRunning.remove(task);
      addEnded(hold.claims);
    }
  }

  /** Claims the files of an attempt. A claim by a task's bare id counts while the task is open. */
  public synchronized void addOutputs(String owner, Collection<StoredFile> files) {
    Claim claim = new Claim(owner, files);
    Hold hold = ofRunning.get(owner);
    if (hold == null) {
      addEnded(List.of(claim));
    } else {
      hold.claims.add(claim);
    }
  }

  private void addEnded(List<Claim> claims) {
    if (claims.isEmpty()) {
      return;
    }
    Ended latest = new Ended(claims, nowMs.getAsLong());
    ofEnded.add(latest);
    bytes += latest.bytes();
    while (bytes > MAX_BYTES
        && Math.abs(latest.atMs() - ofEnded.getFirst().atMs()) >= NAMED_WITHIN.toMillis()) {
      bytes -= ofEnded.removeFirst().bytes();
    }
  }

  /** Visits each claim to one of these files, with its owner. */
  public synchronized void forEach(Collection<Digest> files, BiConsumer<Digest, String> visitor) {
    Map<Long, Digest> sought = new HashMap<>();
    files.forEach(file -> sought.put(keyOf(file), file));
    List<Claim> all = new ArrayList<>(ofSubmissions);
    ofRunning.values().forEach(hold -> all.addAll(hold.claims));
    ofEnded.forEach(ended -> all.addAll(ended.claims()));
    for (Claim claim : all) {
      for (long key : claim.keys) {
        Digest file = sought.get(key);
        if (file != null) {
          visitor.accept(file, claim.owner);
        }
      }
    }
  }
}
