package io.mycelium.node.boot;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.mycelium.cluster.NeighbouringVersions;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.join.JoinRules;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.Invalid;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import org.apache.pekko.cluster.Valid$;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Keeps a member that can't read the fleet's data out of the cluster. Its own directory does not
 * refuse it if the machine was off when the fleet first used a newer feature.
 */
public final class OldestVersionCheck extends JoinConfigCompatChecker {
  private static final String SECTION = "pekko.cluster.configuration-compatibility-check.";
  private static final String DIRECTORY = SECTION + "fleet-directory";

  /** The settings that make Pekko run this check for the member in a fleet directory. */
  static Config settings(Path fleet) {
    return ConfigFactory.parseMap(
        Map.of(
            SECTION + "checkers.oldest-version",
            OldestVersionCheck.class.getName(),
            DIRECTORY,
            fleet.toString()));
  }

  @Override
  public Seq<String> requiredKeys() {
    return CollectionConverters.asScala(List.of(NeighbouringVersions.KEY)).toList();
  }

  @Override
  public ConfigValidation check(Config other, Config own) {
    try {
      if (other.hasPath(NeighbouringVersions.KEY)) {
        String version = other.getString(NeighbouringVersions.KEY);
        FleetDirectory.open(Path.of(own.getString(DIRECTORY)))
            .ifPresent(fleet -> JoinRules.requireSupported(version, fleet.oldestVersion()));
      }
      return Valid$.MODULE$;
    } catch (ApiException | WardenException e) {
      return new Invalid(
          CollectionConverters.asScala(List.of(String.valueOf(e.getMessage()))).toList());
    }
  }
}
