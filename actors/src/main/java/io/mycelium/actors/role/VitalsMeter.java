package io.mycelium.actors.role;

import io.mycelium.actors.fleet.PromotionSettings;
import io.mycelium.actors.fleet.Vitals;
import io.mycelium.actors.spore.CardCapacity;
import io.mycelium.actors.spore.CardFacts;
import java.util.function.Function;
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
  Vitals read(@Nullable CardFacts facts, long uptimeMs, Function<CardFacts, RoleNeeds> needs) {
    if (facts == null || facts.capacity().equals(CardCapacity.NONE)) {
      return new Vitals("", "", uptimeMs, false, "it has not measured its resources yet", "", 0);
    }
    String shortage = RoleNeeds.NONE.lack(facts.capacity(), settings);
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
        uptimeMs - changedAtMs,
        needs.apply(facts).lack(facts.capacity(), settings));
  }
}
