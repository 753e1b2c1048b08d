package io.mycelium.node.gateway;

import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.FileUploads;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.node.address.Links;
import io.mycelium.node.link.LinkCodec;
import io.mycelium.node.link.Upload;
import io.mycelium.runtime.stream.Link;
import java.io.IOException;
import java.util.List;

/** Takes the outputs and logs of workers into the fleet's files. */
public record WorkerUploads(FileUploads uploads, FileStore files) {
  /** Serves a link until it fails or stays idle. Blocks. */
  public void serve(Link link) throws IOException {
    try (link) {
      while (true) {
        StoredFile file = LinkCodec.read(Links.read(link, Upload.LIMIT), StoredFile.class);
        try {
          take(file, link);
        } catch (FileStoreException e) {
          link.write(
              LinkCodec.write(
                  Upload.class, new Upload(0, e.reason(), String.valueOf(e.getMessage()))));
          return;
        }
      }
    }
  }

  private void take(StoredFile file, Link link) throws IOException {
    long stored = uploads.write(file, 0, new byte[0]);
    link.write(LinkCodec.write(Upload.class, new Upload(stored, null, "")));
    // Another upload of the same file may be ahead, and then these parts are ignored.
    for (long offset = stored; offset < file.sizeBytes(); ) {
      byte[] part = Links.read(link, Upload.LIMIT);
      stored = uploads.write(file, offset, part);
      offset += part.length;
    }
    if (stored < file.sizeBytes()) {
      throw new FileStoreException(
          FileStoreException.Reason.UNAVAILABLE,
          "another upload of file %s has interfered".formatted(file.digest()));
    }
    files.keep(List.of(file));
    link.write(LinkCodec.write(Upload.class, new Upload(stored, null, "")));
  }
}
