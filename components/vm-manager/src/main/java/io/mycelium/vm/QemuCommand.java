package io.mycelium.vm;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.json.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of QEMU, which starts paused in the guest's folder.
 *
 * <p>INVARIANT: no text of a specification is part of an option list, in which a comma would begin
 * another option. Kernel arguments are a word of their own, disks are JSON, and the kernel's files
 * are links with fixed names.
 */
final class QemuCommand {
  /** The features of x86-64-v2, so that a guest can move between the processors of one vendor. */
  private static final String CPU = "qemu64,+ssse3,+sse4.1,+sse4.2,+popcnt";

  private QemuCommand() {}

  /** What both the probe and a guest start with. */
  static List<String> bare(String accelerator) {
    return List.of(
        "-no-user-config",
        "-nodefaults",
        "-display",
        "none",
        "-cpu",
        CPU,
        "-accel",
        accelerator.equals("tcg") ? "tcg,tb-size=32" : accelerator);
  }

  /** The arguments for a machine whose memory is the file {@code ram}. */
  static List<String> of(
      MachineSpec spec,
      MachineRecord.Hardware hardware,
      Function<Disk, Map<String, @Nullable Object>> devices,
      String ram) {
    List<String> words = new ArrayList<>(bare(hardware.accelerator()));
    String size = spec.memoryMebibytes() + "M";
    add(words, "-name", spec.name(), "-S", "-pidfile", MachineFolders.PID);
    add(words, "-sandbox", "on,obsolete=deny,elevateprivileges=deny,spawn=deny");
    add(words, "-machine", hardware.machineType() + ",memory-backend=ram,smm=off,sata=off");
    add(words, "-smp", Integer.toString(spec.processors()), "-m", size);
    add(
        words,
        "-object",
        "memory-backend-file,id=ram,share=on,size=%s,mem-path=%s"
            .formatted(size, ram.replace(",", ",,")));
    add(words, "-qmp", "unix:%s,server=on,wait=off".formatted(MachineFolders.QMP));
    add(
        words,
        "-serial",
        "chardev:console",
        "-chardev",
        "socket,id=console,server=on,wait=off,path=%s,logfile=%s,logappend=on"
            .formatted(MachineFolders.CONSOLE, MachineFolders.CONSOLE_LOG));
    spec.kernel()
        .ifPresent(
            kernel -> {
              add(words, "-kernel", "kernel", "-append", kernel.arguments());
              if (!kernel.initrd().isEmpty()) {
                add(words, "-initrd", "initrd");
              }
            });
    for (int index = 0; index < spec.disks().size(); index++) {
      Disk disk = spec.disks().get(index);
      addDisk(words, "disk" + index, devices.apply(disk), disk.readOnly());
    }
    if (spec.cloudInit().isPresent()) {
      addDisk(words, "seed", Map.of("driver", "vvfat", "dir", "seed", "label", "CIDATA"), true);
    }
    spec.network()
        .ifPresent(
            network -> {
              add(words, "-netdev", "user,id=net,restrict=" + (network.outbound() ? "off" : "on"));
              add(words, "-device", "virtio-net-pci,netdev=net,romfile=");
            });
    return words;
  }

  private static void addDisk(
      List<String> words,
      String id,
      Map<String, ? extends @Nullable Object> device,
      boolean readOnly) {
    Map<String, @Nullable Object> options = new TreeMap<>(device);
    options.put("node-name", id);
    options.put("read-only", readOnly);
    add(words, "-blockdev", new String(Json.bytes(options), UTF_8));
    add(words, "-device", "virtio-blk-pci,drive=" + id);
  }

  private static void add(List<String> words, String... more) {
    Collections.addAll(words, more);
  }
}
