package io.mycelium.actors.role;

import io.mycelium.actors.fleet.PromotionSettings;
import io.mycelium.actors.fleet.Vitals;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.actors.spore.CardFacts;
import org.jspecify.annotations.Nullable;

/** Derives a node's vitals from its own card, and measures how long pressure lasts. */
final class VitalsMeter {
  /** With less of the processors idle, a node is under pressure. */
  private static final int MIN_IDLE_PERMILLE = 50;

  private final PromotionSettings settings;
  private boolean pressed;
  private long changedAtMs;

  VitalsMeter(PromotionSettings settings) {
    this.settings = settings;
  }

  /** The vitals at an uptime; {@code facts} is null until the node has heard its own card. */
  Vitals read(@Nullable CardFacts facts, long uptimeMs) {
    if (facts == null || facts.capacity().equals(CardCapacity.NONE)) {
      return new Vitals("", "", uptimeMs, false, "it has not measured its resources yet", "", 0);
    }
    String shortage = shortage(facts.capacity());
    String pressure =
        shortage.isEmpty() && facts.capacity().cpuIdlePermille() < MIN_IDLE_PERMILLE
            ? "its processors are busy"
            : shortage;
    if (pressed == pressure.isEmpty()) {
      pressed = !pressed;
      changedAtMs = uptimeMs;
    }
    return new Vitals(
        facts.zone(),
        facts.host(),
        uptimeMs,
        facts.drained(),
        shortage,
        pressure,
        uptimeMs - changedAtMs);
  }

  private String shortage(CardCapacity left) {
    if (left.memoryFreeBytes() < settings.minFreeMemoryBytes()) {
      return lacks("memory", left.memoryFreeBytes(), settings.minFreeMemoryBytes());
    }
    return left.diskFreeBytes() < settings.minFreeDiskBytes()
        ? lacks("disk", left.diskFreeBytes(), settings.minFreeDiskBytes())
        : "";
  }

  private static String lacks(String what, long freeBytes, long neededBytes) {
    return "it has %d MiB of free %s, and mycelium.promotion.min-free-%s is %d MiB"
        .formatted(freeBytes >> 20, what, what, neededBytes >> 20);
  }
}
