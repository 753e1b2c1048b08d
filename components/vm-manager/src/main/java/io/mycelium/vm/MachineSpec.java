package io.mycelium.vm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * A validated specification of a machine.
 *
 * @param accelerator {@code any}, {@code kvm} or {@code tcg}
 * @param namespace where KubeVirt runs the machine; empty if a node runs it in QEMU
 */
record MachineSpec(
    String name,
    int processors,
    long memoryMebibytes,
    Optional<Kernel> kernel,
    List<Disk> disks,
    Optional<CloudInit> cloudInit,
    Optional<Network> network,
    Replication replication,
    String accelerator,
    Optional<String> namespace) {

  /** The machine's record holds the text as a JSON string, and has room for this much. */
  static final int MAX_BYTES = 28 << 10;

  /** Also a label of Kubernetes. */
  static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?");

  private static final String NAME_RULE = "1 to 40 lower-case letters, digits and inner hyphens";
  private static final Pattern ANY_TEXT = Pattern.compile("(?s).+");

  /** A kernel to boot directly; under KubeVirt, its files are in the container image. */
  record Kernel(String file, String initrd, String arguments, String image) {}

  /** The seed for cloud-init's NoCloud source; a secret's value takes the place of user data. */
  record CloudInit(String userData, String userDataSecret, String networkConfig) {}

  /** User networking; without {@code outbound} the guest can only answer on forwarded ports. */
  record Network(boolean outbound, List<Port> ports) {}

  /** A forwarded port. */
  record Port(String protocol, int host, int guest) {}

  /** How memory is replicated; a rate of 0 is no limit. */
  record Replication(int replicas, int epochsPerSecond, long maxBytesPerSecond) {}

  /** Reads YAML or JSON. */
  static MachineSpec parse(String text) {
    SpecMapping top =
        new SpecMapping(
            "",
            document(text),
            "name",
            "processors",
            "memory",
            "kernel",
            "disks",
            "cloudInit",
            "network",
            "replicas",
            "epochsPerSecond",
            "maxTransferPerSecond",
            "accelerator",
            "kubevirt");
    Optional<String> namespace =
        top.mapping("kubevirt", "namespace")
            .map(it -> it.has("namespace") ? it.matching("namespace", NAME, NAME_RULE) : "default");
    boolean kubeVirt = namespace.isPresent();
    MachineSpec spec =
        new MachineSpec(
            top.matching("name", NAME, NAME_RULE),
            top.number("processors", 1, 1, 128),
            top.mebibytes("memory", 16),
            kernel(top, kubeVirt),
            Disk.listOf(top, kubeVirt),
            cloudInit(top),
            top.mapping("network", "outbound", "ports").map(it -> network(it, kubeVirt)),
            new Replication(
                top.number("replicas", 0, 0, 3),
                top.number("epochsPerSecond", 10, 1, 50),
                top.has("maxTransferPerSecond")
                    ? top.mebibytes("maxTransferPerSecond", 1) << 20
                    : 0),
            top.choice("accelerator", "any", "kvm", "tcg"),
            namespace);
    spec.requireConsistent(top);
    return spec;
  }

  private static @Nullable Object document(String saved) {
    int size = Json.bytes(saved).length;
    if (size > MAX_BYTES) {
      throw new MachineException(
          "the specification has %d bytes, the limit is %d; put large user data into a secret"
              .formatted(size, MAX_BYTES));
    }
    String text = saved.replace("\uFEFF", "").replace("\r\n", "\n");
    // JSON may be indented with tabs, which YAML forbids.
    if (text.strip().matches("(?s)\\{\\s*\".*")) {
      try {
        return Json.object(text.getBytes(UTF_8));
      } catch (IllegalArgumentException e) {
        throw new MachineException("the specification is not valid JSON: " + e.getMessage());
      }
    }
    try {
      return new Load(LoadSettings.builder().setLabel("the specification").build())
          .loadFromString(text);
    } catch (YamlEngineException e) {
      throw new MachineException("the specification is not valid YAML: " + e.getMessage());
    }
  }

  private static Optional<Kernel> kernel(SpecMapping top, boolean kubeVirt) {
    return (kubeVirt
            ? top.mapping("kernel", "file", "initrd", "arguments", "image")
            : top.mapping("kernel", "file", "initrd", "arguments"))
        .map(
            it ->
                new Kernel(
                    it.matching("file", ANY_TEXT, "the kernel's file"),
                    it.text("initrd"),
                    it.text("arguments"),
                    kubeVirt ? it.matching("image", ANY_TEXT, "a container image") : ""));
  }

  private static Optional<CloudInit> cloudInit(SpecMapping top) {
    return top.mapping("cloudInit", "userData", "userDataSecret", "networkConfig")
        .map(
            it -> {
              if (it.has("userData") && it.has("userDataSecret")) {
                throw it.wrong("userDataSecret", "left out if userData is given");
              }
              if (it.text("userDataSecret").equalsIgnoreCase("kubeconfig")) {
                throw it.wrong("userDataSecret", "another secret than the cluster's credentials");
              }
              return new CloudInit(
                  it.text("userData"), it.text("userDataSecret"), it.text("networkConfig"));
            });
  }

  private static Network network(SpecMapping network, boolean kubeVirt) {
    boolean outbound = network.flag("outbound", true);
    if (kubeVirt && !outbound) {
      throw network.wrong("outbound", "true under KubeVirt; use a NetworkPolicy there");
    }
    List<Port> ports =
        network.list("ports", 32, "host", "guest", "protocol").stream()
            .map(
                it -> {
                  int guest = it.number("guest", 0, 1, 65_535);
                  // KubeVirt forwards each port of the pod to the same port of the guest.
                  int host =
                      kubeVirt
                          ? it.number("host", guest, guest, guest)
                          : it.number("host", 0, 1, 65_535);
                  return new Port(it.choice("protocol", "tcp", "udp"), host, guest);
                })
            .toList();
    if (ports.stream().map(port -> port.protocol() + port.host()).distinct().count()
        < ports.size()) {
      throw new MachineException("network.ports forwards one host port twice; use another port");
    }
    return new Network(outbound, ports);
  }

  private void requireConsistent(SpecMapping top) {
    if (kernel.isEmpty() && disks.isEmpty()) {
      throw new MachineException("the specification has nothing to boot; give a kernel or a disk");
    }
    if (namespace.isPresent() && replication.replicas() > 0) {
      throw top.wrong("replicas", "0 under KubeVirt, which does not replicate memory");
    }
    if (volumes().stream().distinct().count() < volumes().size()) {
      throw new MachineException("disks names one volume twice; give each disk its own");
    }
    if (replication.replicas() > 0 && hasWritableDisk()) {
      throw new MachineException(
          "the machine has replicas and a writable disk, which after a failover would be ahead of"
              + " the memory; set readOnly on every disk, or set replicas to 0");
    }
  }

  long memoryBytes() {
    return memoryMebibytes << 20;
  }

  boolean hasWritableDisk() {
    return disks.stream().anyMatch(disk -> !disk.readOnly());
  }

  /** The names of the volumes among its disks. */
  List<String> volumes() {
    return disks.stream()
        .filter(Disk.Volume.class::isInstance)
        .map(disk -> ((Disk.Volume) disk).volume())
        .toList();
  }

  /** Whether a disk keeps the machine on the node that first ran it. */
  boolean isBoundToItsNode() {
    return disks.stream().anyMatch(Disk::isBoundToItsNode);
  }

  List<Port> ports() {
    return network.map(Network::ports).orElse(List.of());
  }
}
