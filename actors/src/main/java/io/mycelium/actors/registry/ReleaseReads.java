package io.mycelium.actors.registry;

import io.mycelium.distribution.Digest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The port to the source of the release log. The source is not trusted. */
@FunctionalInterface
public interface ReleaseReads {
  /** The statements from an index on, at most so many. */
  CompletionStage<Page> read(long fromIndex, int max);

  /** The outlines from an index on; asked only of a source whose pages name a summary. */
  default CompletionStage<byte[]> outlines(long fromIndex) {
    return CompletableFuture.failedFuture(new IllegalStateException("the log has no summary"));
  }

  /**
   * A part of the log.
   *
   * @param statements the signed statements, in order
   * @param lastIndex the last index of the whole log
   * @param treeHead the Merkle root of the whole log
   * @param summary the index of the log's latest summary; 0 for none
   */
  record Page(List<byte[]> statements, long lastIndex, Digest treeHead, long summary) {

    /** Copies the list. */
    public Page {
      statements = List.copyOf(statements);
    }
  }
}
