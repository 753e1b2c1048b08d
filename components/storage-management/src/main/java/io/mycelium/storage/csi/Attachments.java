package io.mycelium.storage.csi;

import static io.grpc.Status.Code.FAILED_PRECONDITION;
import static io.mycelium.storage.csi.Calls.refusal;
import static io.mycelium.storage.volume.VolumeException.FIELDS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.json.Json;
import io.mycelium.storage.volume.Names;
import io.mycelium.support.AtomicFile;
import io.mycelium.support.Deadline;
import io.mycelium.support.Fields;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The loop devices of this node's volumes, with one small file of state for each volume. */
final class Attachments {
  private static final Path DEVICES = Path.of("/sys/block");
  private static final int MAX_DETACH_POLLS = 50;
  private static final Duration POLL = Duration.ofMillis(100);

  private final ComponentContext context;
  private final Programs programs;

  Attachments(ComponentContext context, Programs programs) {
    this.context = context;
    this.programs = programs;
  }

  /** Who uses the volumes that this node has attached. */
  String user() {
    return "CSI on node " + context.node().shortForm();
  }

  Path folder() throws IOException {
    return Files.createDirectories(context.data().path().resolve("csi"));
  }

  private Path state(String volume) throws IOException {
    return folder().resolve(Names.checked(volume) + ".json");
  }

  /** Gives a volume's file a loop device. */
  String attach(String volume, Path file) throws IOException, InterruptedException {
    String real = file.toRealPath().toString();
    boolean formatting = isFormatting(volume) && load(volume).text("file").equals(real);
    store(volume, Map.of("file", real, "formatting", formatting));
    var _ = programs.done("losetup", "--find", "--nooverlap", real);
    String device = device(volume).orElseThrow();
    store(volume, Map.of("file", real, "device", device, "formatting", formatting));
    return device;
  }

  Optional<String> device(String volume) throws IOException {
    Fields state = load(volume);
    String file = state.text("file");
    if (file.isEmpty()) {
      return Optional.empty();
    }
    return backingFiles().entrySet().stream()
        .filter(
            it ->
                it.getValue().equals(file)
                    || (it.getKey().equals(state.text("device")) && isRestOf(file, it.getValue())))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /**
   * A device's path changes when its file is deleted, and loses the part up to a mount that was
   * detached. That is all of it for a FUSE file, and the start of it after a container has ended.
   */
  private static boolean isRestOf(String file, String shown) {
    String rest = shown.replaceFirst(" \\(deleted\\)$", "");
    return rest.equals("/") || file.endsWith(rest);
  }

  /** The file of a replicated volume ends with the node's process, but its mounts stay. */
  void requireConnected(String volume) throws IOException, InterruptedException {
    Programs.Ended probe = programs.run("stat", "-f", load(volume).text("file"));
    if (probe.status() != 0 || device(volume).map(backingFiles()::get).equals(Optional.of("/"))) {
      throw refusal(
          FAILED_PRECONDITION,
          "volume %s has lost its file; stop all its users, so that it is staged again. %s"
              .formatted(volume, probe.summary()));
    }
  }

  /** A read-only mount does not protect a device, so readers get a second device on top of it. */
  String readOnlyDevice(String device) throws IOException, InterruptedException {
    if (stack(device).size() == 1) {
      var _ = programs.done("losetup", "--find", "--read-only", device);
    }
    return stack(device).getFirst();
  }

  /** The read-only device on top of a device if there is one, and then the device itself. */
  static List<String> stack(String device) throws IOException {
    return Stream.concat(
            backingFiles().entrySet().stream()
                .filter(it -> it.getValue().equals(device) || device.equals("/dev" + it.getValue()))
                .map(Map.Entry::getKey),
            Stream.of(device))
        .toList();
  }

  /** The mounts of a volume, oldest first; the first is the staged one. */
  List<Mount> mounts(String volume) throws IOException {
    Optional<String> device = device(volume);
    if (device.isEmpty()) {
      return List.of();
    }
    List<String> devices = stack(device.get());
    return Mount.all().stream().filter(mount -> devices.contains(mount.device())).toList();
  }

  /** Removes the devices of a volume that is not mounted. */
  void detach(String volume) throws IOException, InterruptedException {
    Optional<String> device = device(volume);
    for (String each : device.isPresent() ? stack(device.get()) : List.<String>of()) {
      var _ = programs.done("losetup", "--detach", each);
    }
    // The kernel removes a device when its last user closes it, and udev opens it briefly.
    for (int polls = 0; device(volume).isPresent(); polls++) {
      if (polls == MAX_DETACH_POLLS) {
        throw refusal(
            FAILED_PRECONDITION,
            "%s of volume %s is still open, or mounted in another namespace; stop its user"
                .formatted(device.orElse("the device"), volume));
      }
      Deadline.pause(POLL);
    }
  }

  boolean knows(String volume) throws IOException {
    return Names.isValid(volume) && Files.exists(state(volume));
  }

  /** Deletes the state of a volume that has no device. */
  void forget(String volume) throws IOException {
    if (knows(volume)) {
      Files.delete(state(volume));
    }
  }

  /** Whether the volume holds the remains of an unfinished {@code mkfs}, and nothing else. */
  boolean isFormatting(String volume) throws IOException {
    return load(volume).flag("formatting");
  }

  void setFormatting(String volume, boolean formatting) throws IOException {
    Fields state = load(volume);
    store(
        volume,
        Map.of(
            "file", state.text("file"), "device", state.text("device"), "formatting", formatting));
  }

  static long sizeBytes(String device) throws IOException {
    Path sectors = DEVICES.resolve(Path.of(device).getFileName()).resolve("size");
    return 512 * Long.parseLong(Files.readString(sectors).strip());
  }

  private static Map<String, String> backingFiles() throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (var devices = Files.newDirectoryStream(DEVICES, "loop*")) {
      for (Path device : devices) {
        Path attribute = device.resolve("loop/backing_file");
        try {
          String file = new String(Files.readAllBytes(attribute), UTF_8).strip();
          if (!file.isEmpty()) {
            files.put("/dev/" + device.getFileName(), file);
          }
        } catch (IOException e) {
          // A device without a file has no such attribute.
          if (Files.exists(attribute)) {
            throw e;
          }
        }
      }
    }
    return files;
  }

  private Fields load(String volume) throws IOException {
    return knows(volume) ? FIELDS.read(Files.readAllBytes(state(volume))) : FIELDS.read(Map.of());
  }

  private void store(String volume, Map<String, ?> state) throws IOException {
    Path partial = folder().resolve(volume + ".partial");
    AtomicFile.replaceDurably(state(volume), partial, Json.bytes(state));
  }
}
