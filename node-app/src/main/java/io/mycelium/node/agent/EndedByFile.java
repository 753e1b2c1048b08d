package io.mycelium.node.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.actors.agent.LastEnd;
import io.mycelium.actors.instance.AgentReport;
import io.mycelium.api.ComponentId;
import io.mycelium.distribution.DurableFile;
import io.mycelium.runtime.SlotName;
import io.mycelium.runtime.layer.ExitWitness;
import io.mycelium.runtime.leak.FullHeap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the component that ended the JVM, in a file of one line: {@code mycelium-ended 1 SLOT
 * EVIDENCE}. The exiting thread writes the file; the next start reads it, and deletes it when it is
 * reported. A damaged file is ignored.
 */
record EndedByFile(Path file) implements LastEnd {
  private static final Pattern LINE =
      Pattern.compile("mycelium-ended 1 (\\S+) (.+)\n", Pattern.DOTALL);
  private static final int MAX_BYTES = 16 << 10;
  private static final Logger LOG = LoggerFactory.getLogger(EndedByFile.class);

  /** Writes the record; it is on disk when this returns. */
  void write(ExitWitness.Seen seen) {
    String line =
        "mycelium-ended 1 %s %s\n"
            .formatted(seen.slot(), seen.evidence().replaceAll("\\p{Cntrl}", " "));
    // A channel fails on an interrupted thread, and an exiting thread may well be interrupted.
    boolean interrupted = Thread.interrupted();
    try {
      DurableFile.write(file, line.getBytes(UTF_8));
    } catch (IOException e) {
      LOG.error("could not record that {} terminated this node", seen.slot(), e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    LOG.error("{} terminated this node: {}", seen.slot(), seen.evidence());
  }

  /** Records the component that filled the heap of the previous run, if that is known. */
  void write(FullHeap.Last last) {
    switch (last) {
      case FullHeap.Last.Nothing() -> {}
      case FullHeap.Last.Unknown(String reason) ->
          LOG.error(
              "the previous run ran out of heap, and the responsible component is" + " unknown: {}",
              reason);
      case FullHeap.Last.FilledBy(String slot, String evidence) ->
          SlotName.parse(slot)
              .ifPresentOrElse(
                  name -> write(new ExitWitness.Seen(name, "a full heap: " + evidence)),
                  () -> LOG.error("'{}' is not a slot name: {}", slot, evidence));
    }
  }

  @Override
  public Optional<AgentReport.EndedNode> take(ComponentId component) {
    Matcher line = LINE.matcher(text());
    if (!line.matches()) {
      return Optional.empty();
    }
    return SlotName.parse(line.group(1))
        .filter(name -> name.component().equals(component))
        .filter(told -> delete())
        .map(name -> new AgentReport.EndedNode(name.version(), name.generation(), line.group(2)));
  }

  private String text() {
    try {
      return Files.size(file) > MAX_BYTES ? "" : Files.readString(file);
    } catch (NoSuchFileException none) {
      return "";
    } catch (IOException e) {
      LOG.warn("{} can't be read: the component that terminated this node is unknown", file, e);
      return "";
    }
  }

  /** A record that can't be deleted is not reported, since each report would count again. */
  private boolean delete() {
    try {
      return Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.warn(
          "{} can't be deleted, so the component that terminated this node is not reported",
          file,
          e);
      return false;
    }
  }
}
