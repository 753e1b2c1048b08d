package io.mycelium.testbed;

import static java.nio.file.StandardOpenOption.APPEND;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Hosts in Linux namespaces and the faults between them. It needs root. No packet can leave the
 * network, and its processes, links and mounts end with it or with the JVM, even a killed one.
 */
public final class Network implements AutoCloseable {
  private static final int MAX_HOSTS = 250;
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,62}");

  private final Path work;
  private final boolean lasts;
  private final Router router;
  private final List<Host> hosts = new CopyOnWriteArrayList<>();
  private final List<Fault> faults = new CopyOnWriteArrayList<>();

  private Network(Path work, boolean lasts) throws IOException {
    this.lasts = lasts;
    this.work = Files.createDirectories(work.toAbsolutePath().normalize());
    Files.writeString(hostsFile(), "127.0.0.1 localhost\n");
    this.router = new Router();
  }

  /** A network without hosts, which keeps their disks and logs in this folder. */
  public static Network create(Path work) {
    return create(work, false);
  }

  /** The hosts of a network that lasts boot from the disks that the folder has. */
  static Network create(Path work, boolean lasts) {
    Programs.require("unshare", "util-linux");
    Programs.require("ip", "iproute2");
    Programs.require("nft", "nftables");
    Programs.require("mkfs.ext4", "e2fsprogs");
    try {
      return new Network(work, lasts);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Adds a host and boots it. The hosts get the addresses 10.0.0.1, 10.0.0.2, … in turn. */
  public synchronized Host add(String name) {
    if (!NAME.matcher(name).matches()
        || hosts.stream().anyMatch(host -> host.name().equals(name))) {
      throw new FleetException(
          "'%s' can't be a host name: use a new one that matches %s".formatted(name, NAME));
    }
    requireRange("the number of hosts", hosts.size() + 1L, 1, MAX_HOSTS);
    Host host = new Host(this, name, hosts.size() + 1, lasts);
    try {
      Files.writeString(hostsFile(), host.address() + " " + name + "\n", APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    hosts.add(host);
    host.boot();
    return host;
  }

  /** The hosts, in the order of their addresses. */
  public List<Host> hosts() {
    return List.copyOf(hosts);
  }

  /** Drops all packets between two groups. Hosts in neither group still reach both. */
  public Fault partition(Collection<Host> one, Collection<Host> other) {
    return drop(
        "partition %s from %s".formatted(one, other), between(one, other), between(other, one));
  }

  /** Drops all packets from one group to another; those in the other direction arrive. */
  public Fault partitionOneWay(Collection<Host> from, Collection<Host> to) {
    return drop("drop the packets from %s to %s".formatted(from, to), between(from, to));
  }

  private static String between(Collection<Host> from, Collection<Host> to) {
    if (from.isEmpty() || to.isEmpty() || !Collections.disjoint(from, to)) {
      throw new FleetException(
          "%s and %s are no partition: name two groups of different hosts".formatted(from, to));
    }
    return "ip saddr %s ip daddr %s".formatted(addresses(from), addresses(to));
  }

  private static String addresses(Collection<Host> group) {
    return group.stream().map(Host::address).collect(Collectors.joining(", ", "{ ", " }"));
  }

  /** The faults that have not been undone, oldest first. */
  public List<Fault> faults() {
    return List.copyOf(faults);
  }

  /** Undoes all faults, newest first. */
  public void heal() {
    faults().reversed().forEach(Fault::undo);
  }

  /** Copies the hosts' logs from their disks to the network's folder, and returns their tails. */
  public String logs() {
    return hosts.stream().map(Host::logs).collect(Collectors.joining());
  }

  /** The network's folder on the real machine, which the test and all hosts see. */
  public Path work() {
    return work;
  }

  Path hostsFile() {
    return work.resolve("hosts.txt");
  }

  Router router() {
    return router;
  }

  Fault drop(String description, String... matches) {
    return fault(description, router.drop(matches));
  }

  Fault fault(String description, Runnable reverse) {
    Fault fault = new Fault(description, reverse, faults);
    faults.add(fault);
    return fault;
  }

  static void requireRange(String what, long value, long least, long most) {
    if (value < least || value > most) {
      throw new FleetException("%s is %d; it must be %d to %d".formatted(what, value, least, most));
    }
  }

  /** Kills all processes and removes the hosts. Their disk images and logs stay in the folder. */
  @Override
  public void close() {
    faults.clear();
    try {
      hosts.forEach(Host::saveLogs);
    } finally {
      hosts.forEach(Host::shutDown);
      router.close();
    }
    if (lasts) {
      hosts.forEach(Host::awaitDiskRelease);
    }
  }
}
