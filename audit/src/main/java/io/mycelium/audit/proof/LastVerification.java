package io.mycelium.audit.proof;

import io.mycelium.distribution.AtomicFile;
import io.mycelium.fleet.api.ExportOrder;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.api.UnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the result of each verification in a file that the nodes of a machine share. */
public record LastVerification(FleetProof proof, Path file, InstantSource clock)
    implements FleetProof {
  /** The name of the file in the fleet directory. */
  public static final String FILE = "verification.json";

  private static final Logger LOG = LoggerFactory.getLogger(LastVerification.class);

  /** The fields {@code time} and {@code result}; neither before the first verification. */
  public Object read() {
    try {
      return Json.MAPPER.readTree(Files.readAllBytes(file));
    } catch (NoSuchFileException e) {
      return Map.of();
    } catch (IOException e) {
      throw new UnavailableException(
          "%s is not readable; run 'mycelium audit verify' to replace it".formatted(file), e);
    }
  }

  @Override
  public Map<String, Object> verify(FileUse files, LongConsumer progress) {
    Map<String, Object> result = proof.verify(files, progress);
    save(Json.write(Map.of("time", clock.instant().toString(), "result", result)));
    return result;
  }

  private synchronized void save(String json) {
    try {
      AtomicFile.replaceShared(file, draft -> Files.writeString(draft, json));
    } catch (IOException e) {
      LOG.warn("the dashboard will not show this verification: {}", e.toString());
    }
  }

  @Override
  public Report checkpoints(boolean sign) {
    return proof.checkpoints(sign);
  }

  @Override
  public Content export(ExportOrder order) {
    return proof.export(order);
  }
}
