package io.mycelium.machine.warden;

import io.mycelium.machine.identity.FleetDirectory;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * The configuration of a warden.
 *
 * @param fleet the fleet
 * @param names the names of its nodes, all already admitted
 * @param ports the ports of their HTTP APIs
 * @param journal the journal's connection file
 * @param secret the secret that every connection to the warden must present
 * @param backup writes a backup of the fleet
 * @param journalCopy copies the journal for a scheduled backup, and reports its progress
 * @param renewal renews a node's certificate before its start, if needed
 * @param replacement replaces a stopped node by a new one of the same name
 * @param passwords replaces those of the embedded journal, and reports its progress
 * @param launcher starts the processes of nodes
 * @param successor starts the next warden in a restart
 */
record WardenPlan(
    FleetDirectory fleet,
    List<String> names,
    HttpPorts ports,
    Path journal,
    String secret,
    BackupOrder backup,
    Consumer<Consumer<String>> journalCopy,
    Consumer<String> renewal,
    Consumer<String> replacement,
    Consumer<Consumer<String>> passwords,
    NodeLauncher launcher,
    Successor successor) {

  /** Writes a backup of the fleet into a file, and returns a description of its contents. */
  @FunctionalInterface
  interface BackupOrder {
    String write(Path file, Consumer<String> progress);
  }
}
