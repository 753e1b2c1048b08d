package io.mycelium.actors.role;

import io.mycelium.actors.extension.Extensions;
import io.mycelium.actors.fleet.PromotionSettings;
import io.mycelium.actors.placement.FleetView.ReleaseFacts;
import io.mycelium.actors.registry.ComponentRegistry;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.extension.Extension;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The memory and disk that a node needs for the components that a promotion preloads. */
public record RoleNeeds(long memoryBytes, long diskBytes) {
  /** The needs while no such component is released. */
  public static final RoleNeeds NONE = new RoleNeeds(0, 0);

  /** The newest usable release of each component that declares {@code preload}. */
  public static List<ReleaseFacts> preloaded(ComponentRegistry registry) {
    return Extensions.all(registry.log()).stream()
        .filter(Extension::preload)
        .flatMap(each -> registry.resolve(each.component(), VersionRange.ANY).stream())
        .toList();
  }

  /** The needs of a node that has these components in memory, and these bundles on disk. */
  public static RoleNeeds of(
      List<ReleaseFacts> preloaded, Set<ComponentId> loaded, Predicate<Digest> held) {
    return new RoleNeeds(
        preloaded.stream()
            .filter(each -> !loaded.contains(each.component()))
            .mapToLong(ReleaseFacts::memoryBytes)
            .sum(),
        preloaded.stream()
            .filter(each -> !held.test(each.root()))
            .mapToLong(ReleaseFacts::contentBytes)
            .sum());
  }

  /** Why a node with this capacity can't take the role and keep its reserves; empty if it can. */
  public String lack(CardCapacity left, PromotionSettings settings) {
    if (left.memoryFreeBytes() - memoryBytes < settings.minFreeMemoryBytes()) {
      return lacks("memory", left.memoryFreeBytes(), memoryBytes, settings.minFreeMemoryBytes());
    }
    return left.diskFreeBytes() - diskBytes < settings.minFreeDiskBytes()
        ? lacks("disk", left.diskFreeBytes(), diskBytes, settings.minFreeDiskBytes())
        : "";
  }

  private static String lacks(String what, long freeBytes, long roleBytes, long reserveBytes) {
    return "it has %d MiB of free %s, %sand mycelium.promotion.min-free-%s is %d MiB"
        .formatted(
            freeBytes >> 20,
            what,
            roleBytes == 0
                ? ""
                : "the components of the role take %d MiB, "
                    .formatted(Math.ceilDiv(roleBytes, 1 << 20)),
            what,
            reserveBytes >> 20);
  }
}
