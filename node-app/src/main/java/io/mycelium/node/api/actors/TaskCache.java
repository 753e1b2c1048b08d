package io.mycelium.node.api.actors;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.mycelium.audit.views.TaskLine;
import io.mycelium.distribution.AtomicFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The list of tasks in a file, so that a restarted node need not read the whole log. Disposable.
 */
record TaskCache(Path file) {
  private static final Logger LOG = LoggerFactory.getLogger(TaskCache.class);

  /** References make equal texts one object in the heap again. */
  private static final CBORMapper CBOR =
      CBORMapper.builder(CBORFactory.builder().enable(CBORGenerator.Feature.STRINGREF).build())
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET)
          .build();

  /**
   * The tasks after an event.
   *
   * @param settings the settings under which tasks were left out
   * @param index the index of that event
   * @param digest the digest of that event, which tells whether this is still the same log
   */
  record Saved(String settings, long index, byte[] digest, Collection<TaskLine> lines) {}

  Optional<Saved> read() {
    try (InputStream in = new GZIPInputStream(Files.newInputStream(file), 1 << 16)) {
      return Optional.of(CBOR.readValue(in, Saved.class));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      LOG.warn(
          "{} is not readable, so the list of tasks is rebuilt from the log: {}",
          file,
          e.toString());
      return Optional.empty();
    }
  }

  void write(Saved saved) {
    try {
      AtomicFile.replace(
          file,
          draft -> {
            try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(draft), 1 << 16)) {
              CBOR.writeValue(out, saved);
            }
          });
    } catch (IOException e) {
      LOG.warn("{} was not saved, so the next start reads more of the log: {}", file, e.toString());
    }
  }
}
