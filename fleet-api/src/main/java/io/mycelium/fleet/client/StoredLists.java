package io.mycelium.fleet.client;

import io.mycelium.api.FileLists;
import io.mycelium.api.FileLists.Entry;
import io.mycelium.api.FileNames;
import io.mycelium.fleet.api.NamedFile;
import io.mycelium.fleet.operator.RefusedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Uploads and downloads the {@linkplain FileLists lists} of a task with many files. */
record StoredLists(FileTransfers transfers) {
  List<NamedFile> pack(List<NamedFile> files) {
    return named(FileLists.pack(entries(files), FileNames.MAX_FILES, this::upload));
  }

  List<NamedFile> expand(List<NamedFile> files) {
    try {
      return named(FileLists.expand(entries(files), this::download));
    } catch (IllegalArgumentException e) {
      throw new RefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  private Entry upload(byte[] list) {
    try {
      Path file = Files.createTempFile("mycelium-list", null);
      try {
        FileTransfers.Stored stored =
            transfers.upload(Files.write(file, list), FileTransfers.Listener.NONE);
        return new Entry("", stored.sizeBytes(), stored.digest());
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw FileTransfers.unusable(Path.of(System.getProperty("java.io.tmpdir")), "written", e);
    }
  }

  private byte[] download(Entry list) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    try {
      transfers.stream(named(List.of(list)).getFirst(), content, FileTransfers.Listener.NONE);
    } catch (IOException e) {
      throw new RefusedException("a list of files can't be read: " + e.getMessage(), e);
    }
    return content.toByteArray();
  }

  private static List<Entry> entries(List<NamedFile> files) {
    return files.stream().map(is -> new Entry(is.name(), is.sizeBytes(), is.digest())).toList();
  }

  private static List<NamedFile> named(List<Entry> files) {
    return files.stream().map(is -> new NamedFile(is.name(), is.sizeBytes(), is.digest())).toList();
  }
}
