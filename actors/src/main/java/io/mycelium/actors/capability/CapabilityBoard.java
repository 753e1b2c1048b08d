package io.mycelium.actors.capability;

import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.runtime.exec.HostOffer;
import io.mycelium.runtime.exec.Sandbox;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** The capabilities that each node has last reported. Thread-safe. */
public final class CapabilityBoard {
  private final Map<NodeId, List<Capability>> reported = new ConcurrentHashMap<>();
  private final Map<NodeId, NodeOffer> offers = new ConcurrentHashMap<>();
  private volatile LongSupplier ownProgramBytes = () -> 0;
  private volatile LongSupplier ownMaxTaskBytes = () -> 0;

  /**
   * Sets the sources of {@link NodeOffer#programBytes} and {@link NodeOffer#maxTaskBytes} for this
   * node's own offer.
   */
  public void measureProgramsBy(LongSupplier freeBytes, LongSupplier maxTaskBytes) {
    ownProgramBytes = freeBytes;
    ownMaxTaskBytes = maxTaskBytes;
  }

  /** The memory for programs that services and residents leave on this node now. */
  public long ownMaxTaskBytes() {
    return ownMaxTaskBytes.getAsLong();
  }

  /** The memory with which one more program would start on this node now. */
  public long ownProgramBytes() {
    return ownProgramBytes.getAsLong();
  }

  /** Replaces the labels and processors of a node. */
  public void putOffer(NodeId node, NodeOffer offer) {
    offers.put(node, offer);
  }

  /** The labels and processors of a node; empty until it has reported them. */
  public Optional<NodeOffer> offerOf(NodeId node) {
    return Optional.ofNullable(offers.get(node));
  }

  /** The disk of a node; empty until it has reported it. */
  public Optional<NodeDisk> diskOf(NodeId node) {
    return offerOf(node).map(NodeOffer::disk);
  }

  /** Replaces the capabilities of a node. */
  public void put(NodeId node, List<Capability> capabilities) {
    reported.put(node, List.copyOf(capabilities));
  }

  /** Forgets a node that was removed. */
  public void remove(NodeId node) {
    reported.remove(node);
    offers.remove(node);
  }

  /** The present and the missing capabilities of a node; empty before its first report. */
  public Optional<List<Capability>> of(NodeId node) {
    return Optional.ofNullable(reported.get(node));
  }

  /** The platform of a node; empty before its first report, and if its program reports none. */
  public Optional<String> platformOf(NodeId node) {
    return reported.getOrDefault(node, List.of()).stream()
        .map(Capability::name)
        .filter(name -> name.startsWith(Capability.PLATFORM))
        .map(name -> name.substring(Capability.PLATFORM.length()))
        .findFirst();
  }

  /** Which JDK module a bundle needs and the node lacks; empty if the node has reported none. */
  public Optional<String> missingModule(NodeId node, Digest root) {
    return MissingModules.remedyIn(reported.getOrDefault(node, List.of()), root);
  }

  /** Why a node takes no programs, with the remedy; empty unless it has reported that. */
  public Optional<String> noPrograms(NodeId node) {
    return sandboxRemedy(node).filter(Sandbox::refusesPrograms);
  }

  /** The {@link Sandbox#remedy} of a node; empty before its first report. */
  public Optional<String> sandboxRemedy(NodeId node) {
    return reported.getOrDefault(node, List.of()).stream()
        .filter(capability -> capability.name().equals(Sandbox.CAPABILITY))
        .map(Capability::remedy)
        .findFirst();
  }

  /** Which of the required capabilities the node lacks, with remedies; empty if it has them all. */
  public Optional<String> lack(NodeId node, List<String> required) {
    if (required.isEmpty()) {
      return Optional.empty();
    }
    List<Capability> known = reported.get(node);
    if (known == null) {
      return Optional.of("has not reported its capabilities yet");
    }
    return required.stream()
        .map(name -> find(known, name))
        .filter(capability -> !capability.isPresent())
        .map(missing -> "lacks capability %s (%s)".formatted(missing.name(), missing.remedy()))
        .reduce((first, next) -> first + "; " + next);
  }

  private static Capability find(List<Capability> known, String name) {
    return known.stream()
        .filter(capability -> capability.name().equals(name))
        .findFirst()
        .orElseGet(
            () ->
                new Capability(
                    name,
                    HostOffer.remedyFor(name)
                        .orElse("not a probed one: declare it in mycelium.capabilities")));
  }
}
