package io.mycelium.actors.instance;

import io.mycelium.api.FileLists;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.StoredFile;
import java.util.List;

/** An input, output or log of a task: a name for content in the fleet's store of files. */
public record TaskFile(String name, long sizeBytes, Digest digest) {
  /** Refuses a size that no stored file has. */
  public TaskFile {
    var _ = new StoredFile(digest, sizeBytes);
  }

  /** Stored content under a name. */
  public static TaskFile of(String name, StoredFile content) {
    return new TaskFile(name, content.sizeBytes(), content.digest());
  }

  /** The file's content in the store. */
  public StoredFile content() {
    return new StoredFile(digest, sizeBytes);
  }

  /** The content of each file. */
  public static List<StoredFile> contents(List<TaskFile> files) {
    return files.stream().map(TaskFile::content).distinct().toList();
  }

  /** The file of a list's entry. */
  public static TaskFile of(FileLists.Entry entry) {
    return new TaskFile(entry.name(), entry.sizeBytes(), new Digest(entry.digest()));
  }

  /** The file as an entry of a list. */
  public FileLists.Entry entry() {
    return new FileLists.Entry(name, sizeBytes, digest.hex());
  }
}
