package io.mycelium.distribution.download;

/**
 * A download of this node and whom it has its chunks from, as people look at it.
 *
 * @param bundle component and version
 * @param state whether it goes on
 * @param contentBytes what the bundle has
 * @param verifiedBytes what of it is on the disk, also from before
 * @param report what the sources have done so far
 */
public record Swarm(
    String bundle, State state, long contentBytes, long verifiedBytes, DownloadReport report) {
  /** Whether a download goes on. */
  public enum State {
    /** Chunks are missing and may come. */
    FETCHING,
    /** All of it is verified and on the disk. */
    COMPLETE,
    /** It was given up; what came stays for the next one. */
    FAILED
  }
}
