package io.mycelium.node.capability;

import io.mycelium.actors.capability.Capability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the capabilities of a machine by reading files. It starts no program. */
public final class CapabilityProbe {
  private static final int CAP_NET_ADMIN = 12;
  private static final int CAP_SYS_ADMIN = 21;
  private static final Pattern EFFECTIVE =
      Pattern.compile("^CapEff:\\s*([0-9a-f]{1,16})$", Pattern.MULTILINE);

  private final Path root;
  private final List<Path> programs;
  private final String architecture;

  /**
   * A probe of the machine.
   *
   * @param root the folder that holds {@code dev}, {@code proc} and {@code sys}
   * @param path the value of {@code PATH}
   * @param architecture the value of {@code os.arch}
   */
  public CapabilityProbe(Path root, String path, String architecture) {
    this.root = root;
    this.programs =
        Pattern.compile(":").splitAsStream(path).flatMap(CapabilityProbe::folder).toList();
    this.architecture = architecture.equals("amd64") ? "x86_64" : architecture;
  }

  private static Stream<Path> folder(String entry) {
    try {
      return Stream.of(Path.of(entry)).filter(Path::isAbsolute);
    } catch (InvalidPathException e) {
      // A name that the locale can't encode; no program can be started from it either.
      return Stream.empty();
    }
  }

  /** The probed capabilities and the declared ones, by name. A declaration overrides a probe. */
  public List<Capability> probe(List<String> declared) {
    String sysAdmin = privilege("CAP_SYS_ADMIN", CAP_SYS_ADMIN);
    Map<String, String> remedies = new TreeMap<>();
    remedies.put("qemu", program("qemu-system-" + architecture, "qemu-system"));
    remedies.put("qemu-img", program("qemu-img", "qemu-utils"));
    remedies.put(
        "qemu-storage-daemon", program("qemu-storage-daemon", "qemu-system-common and qemu-utils"));
    remedies.put("kvm-device", device("dev/kvm"));
    remedies.put(
        "loop-devices", all(device("dev/loop-control"), program("losetup", "mount"), sysAdmin));
    remedies.put("mount", all(program("mount", "mount"), sysAdmin));
    remedies.put("ext4", program("mkfs.ext4", "e2fsprogs"));
    remedies.put("xfs", program("mkfs.xfs", "xfsprogs"));
    remedies.put("net-admin", privilege("CAP_NET_ADMIN", CAP_NET_ADMIN));
    remedies.put("iproute2", program("ip", "iproute2"));
    remedies.put("nftables", program("nft", "nftables"));
    remedies.put("wireguard", all(program("wg", "wireguard-tools"), wireguardInterfaces()));
    remedies.put("k3s", program("k3s", "k3s"));
    declared.forEach(name -> remedies.put(name, ""));
    return remedies.entrySet().stream()
        .map(entry -> new Capability(entry.getKey(), entry.getValue()))
        .toList();
  }

  private String wireguardInterfaces() {
    return Files.isDirectory(root.resolve("sys/module/wireguard"))
        ? ""
        : all(program("wireguard-go", "wireguard-go"), device("dev/net/tun"));
  }

  private String program(String name, String packages) {
    return programs.stream()
            .map(folder -> folder.resolve(name))
            .anyMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        ? ""
        : "%s is not on the node's PATH: install %s".formatted(name, packages);
  }

  private String device(String name) {
    Path device = root.resolve(name);
    if (!Files.exists(device)) {
      return "/%s does not exist: load its driver, or pass it into the container".formatted(name);
    }
    return Files.isReadable(device) && Files.isWritable(device)
        ? ""
        : "/%s can't be opened: add the node's user to its group".formatted(name);
  }

  private String privilege(String name, int bit) {
    try {
      Matcher mask = EFFECTIVE.matcher(Files.readString(root.resolve("proc/self/status")));
      return mask.find() && (Long.parseUnsignedLong(mask.group(1), 16) >>> bit & 1) == 1
          ? ""
          : "the node has no %s: run it as root, or grant it as an ambient capability"
              .formatted(name);
    } catch (IOException e) {
      return "%s needs Linux with /proc".formatted(name);
    }
  }

  private static String all(String... remedies) {
    return Stream.of(remedies)
        .filter(remedy -> !remedy.isEmpty())
        .collect(Collectors.joining("; "));
  }
}
