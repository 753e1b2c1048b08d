package io.mycelium.machine.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import io.mycelium.actors.capability.Cpus;
import io.mycelium.actors.capability.Labels;
import io.mycelium.actors.capability.NodeOffer;
import java.util.List;
import java.util.Map;

/** The labels and processors that an operator declares for a node. */
public final class OfferSettings {
  private static final String LABELS = "mycelium.labels";
  private static final String CPUS = "mycelium.cpus";

  private OfferSettings() {}

  /** Reads both settings, and refuses a malformed one. */
  public static NodeOffer from(Config config) {
    int milliCpus = Cpus.parse(CPUS, config.getString(CPUS));
    return new NodeOffer(
        labels(config.getConfig(LABELS)),
        milliCpus == 0 ? Runtime.getRuntime().availableProcessors() * Cpus.ONE : milliCpus,
        0);
  }

  private static List<String> labels(Config labels) {
    try {
      return Labels.checked(
          labels.entrySet().stream()
              .map(Map.Entry::getKey)
              .map(
                  path ->
                      String.join(".", ConfigUtil.splitPath(path)) + "=" + labels.getString(path))
              .toList());
    } catch (IllegalArgumentException | ConfigException e) {
      throw new IllegalArgumentException(LABELS + ": " + e.getMessage(), e);
    }
  }
}
