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

/** Content opened for reading by others while it may still be growing. For one thread. */
public final class SharedContent implements OlderContent {
  private final ContentLayout layout;
  private final ContentFiles.Reader content;
  private final Supplier<ChunkSet> present;
  private final @Nullable Partial growing;
  private @Nullable Runnable listener;

  /**
   * @param present the chunks that are there whenever it is asked, be it complete or not by then
   * @param growing the download of it; null if it is complete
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
    return new SharedContent(
        new ContentFiles(file, start, layout.contentBytes()),
        layout,
        () -> ChunkSet.all(layout.chunkCount()),
        null);
  }

  /** Takes a part of a file. */
  @FunctionalInterface
  public interface Target {
    /** Takes all of it. */
    void write(FileChannel file, long position, long count) throws IOException;
  }

  /** Where the chunks lie in the content. */
  public ContentLayout layout() {
    return layout;
  }

  /** The chunks that are there now; none once the bundle is gone. */
  public ChunkSet present() {
    return present.get();
  }

  /** Has the listener called after each chunk that comes, until this is closed; once at most. */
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

  /** Hands on a chunk, which may lie in several files. */
  public void send(ContentLayout.Span span, Target target) throws IOException {
    send(span.offset(), span.lengthBytes(), target);
  }

  /** Hands on any part of the content. */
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
