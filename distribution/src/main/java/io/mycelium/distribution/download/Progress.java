package io.mycelium.distribution.download;

/** A listener for a download's progress. It runs on the caller's thread and must be quick. */
@FunctionalInterface
public interface Progress {
  /** A listener that ignores all progress. */
  Progress NONE = (verifiedBytes, contentBytes) -> {};

  /** Reports how many of the content's bytes are verified and on disk. */
  void verified(long verifiedBytes, long contentBytes);
}
