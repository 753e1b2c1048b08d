package io.mycelium.runtime.exec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.distribution.Deadline;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.confinement.ProcessTree;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each exclusive device to one attempt of the machine at a time. A device has a file in a
 * folder that the machine's nodes share. The holder's JVM locks it, and writes the mark of the
 * attempt's processes into it, since those may outlive the JVM. The device is free once the lock is
 * and no process has that mark, so no crash leaves it taken.
 */
final class DeviceLocks {
  /** How often a node tries a device that its attempts wait for. */
  static final Duration POLL = Duration.ofMillis(100);

  /** A node that has just had a device lets the other nodes try first. */
  private static final Duration AFTER_OWN_USE = POLL.multipliedBy(2);

  /** The search for a mark reads the environment of every process. */
  private static final Duration AFTER_SEARCH = Duration.ofSeconds(1);

  /** INVARIANT: a JVM opens each file once, since closing any descriptor would end its lock. */
  private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

  private static final Logger LOG = LoggerFactory.getLogger(DeviceLocks.class);

  private final Path folder;
  private final Map<Path, Deadline> notBefore = new ConcurrentHashMap<>();

  DeviceLocks(Path folder) {
    this.folder = folder.toAbsolutePath();
  }

  /** A claim, not yet taken, on these exclusive offers. */
  Claim claim(List<HostOffer> offers) {
    return new Claim(offers);
  }

  private Path fileOf(HostOffer offer) {
    HostPath found = HostPath.of(offer.path());
    // The attempt of a missing device fails later, with the remedy.
    Path device = found.file() == null ? offer.path() : found.real();
    return folder.resolve(Digest.of(device.toString().getBytes(UTF_8)).hex());
  }

  /** The exclusive devices of one attempt, which gets all of them or none. */
  final class Claim {
    private final List<HostOffer> offers;
    private final Map<Path, RandomAccessFile> open = new HashMap<>();

    private Claim(List<HostOffer> offers) {
      this.offers = offers;
    }

    List<HostOffer> offers() {
      return offers;
    }

    /** Takes the devices; otherwise says why it can't now. */
    synchronized Optional<String> take() {
      for (HostOffer offer : offers) {
        Path file = fileOf(offer);
        try {
          if (!open.containsKey(file) && !lock(file)) {
            close();
            return Optional.of(
                "another attempt has the device '%s' (%s.exclusive)"
                    .formatted(offer.name(), offer.setting()));
          }
        } catch (IOException e) {
          close();
          return Optional.of(
              "the device '%s' can't be locked (%s): let the node's user write to %s"
                  .formatted(offer.name(), e, folder));
        }
      }
      return Optional.empty();
    }

    private boolean lock(Path path) throws IOException {
      Deadline pause = notBefore.get(path);
      if (pause != null && !pause.isOver()) {
        return false;
      }
      Files.createDirectories(folder);
      if (!OPEN.add(path)) {
        return false;
      }
      RandomAccessFile file;
      try {
        file = new RandomAccessFile(path.toFile(), "rw");
      } catch (IOException e) {
        OPEN.remove(path);
        throw e;
      }
      open.put(path, file);
      if (file.getChannel().tryLock() == null) {
        return false;
      }
      String mark = file.readLine();
      if (mark != null
          && !mark.isEmpty()
          && !ProcessTree.of(mark).living(Optional.empty()).isEmpty()) {
        notBefore.put(path, Deadline.after(AFTER_SEARCH));
        return false;
      }
      return true;
    }

    /** Keeps the devices for processes with this mark, which have not started yet. */
    synchronized void noteHolder(String mark) throws IOException {
      for (RandomAccessFile file : open.values()) {
        file.seek(0);
        file.write((mark + "\n").getBytes(UTF_8));
      }
    }

    /** Gives the devices back, as soon as the holder's processes have ended. */
    synchronized void release() {
      open.keySet().forEach(path -> notBefore.put(path, Deadline.after(AFTER_OWN_USE)));
      close();
    }

    private void close() {
      open.forEach(
          (path, file) -> {
            try {
              file.close();
            } catch (IOException e) {
              LOG.warn("{} can't be closed: {}", path, e.toString());
            }
            OPEN.remove(path);
          });
      open.clear();
    }
  }
}
