package io.mycelium.cli.output;

import io.mycelium.fleet.client.FileTransfers;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reports the progress of one of several transfers whenever its percentage changes. */
public final class TransferProgress implements FileTransfers.Listener {
  private final Consumer<String> status;
  private final String file;
  private FileTransfers.@Nullable Step lastStep;
  private long lastPercent;

  /** For the file with this index, from 0, among so many. */
  public TransferProgress(Consumer<String> status, String name, int index, int count) {
    this.status = status;
    this.file =
        TerminalText.line(name) + (count == 1 ? "" : " (%d of %d)".formatted(index + 1, count));
  }

  @Override
  public void progress(FileTransfers.Step step, long doneBytes, long sizeBytes) {
    long percent = sizeBytes == 0 ? 100 : 100 * doneBytes / sizeBytes;
    if (step != lastStep || percent != lastPercent) {
      lastStep = step;
      lastPercent = percent;
      String doing =
          switch (step) {
            case HASHING -> "reading";
            case UPLOADING -> "uploading";
            case COPYING -> "waiting for the second copy of";
            case DOWNLOADING -> "downloading";
          };
      status.accept("%s %s %s".formatted(ProgressBar.of(percent / 100.0), doing, file));
    }
  }
}
