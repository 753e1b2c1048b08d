package io.mycelium.distribution.download;

/**
 * A download of this node and its sources, for display.
 *
 * @param bundle component and version
 * @param state whether the download is running, complete or failed
 * @param contentBytes the size of the bundle's content
 * @param verifiedBytes the verified bytes on disk, including those from before this download
 * @param report the sources' contributions so far
 */
public record Swarm(
    String bundle, State state, long contentBytes, long verifiedBytes, DownloadReport report) {
  public enum State {
    /** Chunks are missing and may come. */
    FETCHING,
    /** All chunks are verified and on disk. */
    COMPLETE,
    /** The download was given up; its verified chunks are kept for the next one. */
    FAILED
  }
}
