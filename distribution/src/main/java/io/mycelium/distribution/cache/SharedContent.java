package io.mycelium.distribution.cache;

import io.mycelium.distribution.ChunkSet;
import io.mycelium.distribution.bundle.ContentLayout;
import io.mycelium.distribution.cache.CacheException.Reason;
import io.mycelium.distribution.delta.OlderContent;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A bundle's content, opened for serving to peers while it may still be downloading. For one
 * thread.
 */
public final class SharedContent implements OlderContent {
  private final ContentLayout layout;
  private final ContentFiles.Reader content;
  private final Supplier<ChunkSet> present;
  private final @Nullable Partial growing;
  private @Nullable Runnable listener;

  /**
   * @param present gives the chunks that are present at the time of the call
   * @param growing the running download; null if the content is complete
   */
  SharedContent(
      BundleFolder folder,
      ContentLayout layout,
      Supplier<ChunkSet> present,
      @Nullable Partial growing) {
    this(folder.content(layout), layout, present, growing);
  }

  private SharedContent(
      ContentFiles files,
      ContentLayout layout,
      Supplier<ChunkSet> present,
      @Nullable Partial growing) {
    this.layout = layout;
    this.content = files.reader();
    this.present = present;
    this.growing = growing;
  }

  /** The content of a bundle file, which is the file's end. */
  public static SharedContent ofBundleFile(Path file, ContentLayout layout) throws IOException {
    long start = Files.size(file) - layout.contentBytes();
    if (start < 0) {
      throw new IOException(
          "%s is shorter than its content of %d bytes".formatted(file, layout.contentBytes()));
    }
    return ofRange(file, start, layout);
  }

  /** The content that begins at this position of a file. */
  public static SharedContent ofRange(Path file, long start, ContentLayout layout) {
    return new SharedContent(
        new ContentFiles(file, start, layout.contentBytes()),
        layout,
        () -> ChunkSet.all(layout.chunkCount()),
        null);
  }

  /** Receives a range of a file. */
  @FunctionalInterface
  public interface Target {
    /** Writes the whole range. */
    void write(FileChannel file, long position, long count) throws IOException;
  }

  /** The layout of the content. */
  public ContentLayout layout() {
    return layout;
  }

  /** The chunks that are there now; none once the bundle is gone. */
  public ChunkSet present() {
    return present.get();
  }

  /**
   * Sets the listener that is called after each new chunk until this is closed. Call at most once.
   */
  public void onGrowth(Runnable news) {
    if (growing != null) {
      listener = news;
      growing.addListener(news);
    }
  }

  @Override
  public long contentBytes() {
    return layout.contentBytes();
  }

  @Override
  public void read(ByteBuffer target, long position) throws IOException {
    content.read(target, position);
  }

  /** Sends a chunk, which may span several files. */
  public void send(ContentLayout.Span span, Target target) throws IOException {
    send(span.offset(), span.lengthBytes(), target);
  }

  /** Sends any range of the content. */
  public void send(long offset, int lengthBytes, Target target) throws IOException {
    content.send(offset, lengthBytes, target);
  }

  @Override
  public void close() {
    if (growing != null && listener != null) {
      growing.removeListener(listener);
    }
    try {
      content.close();
    } catch (IOException e) {
      throw new CacheException(Reason.IO, "cannot close the content of " + layout.name(), e);
    }
  }
}
