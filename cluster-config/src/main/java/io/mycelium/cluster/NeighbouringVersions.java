package io.mycelium.cluster;

import com.typesafe.config.Config;
import java.util.List;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.Invalid;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import org.apache.pekko.cluster.Valid$;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/** Lets a node enter the cluster only through a member that is at most one minor version away. */
public final class NeighbouringVersions extends JoinConfigCompatChecker {
  /** The setting with the program's version. */
  public static final String KEY = "pekko.cluster.app-version";

  @Override
  public Seq<String> requiredKeys() {
    return CollectionConverters.asScala(List.of(KEY)).toList();
  }

  @Override
  public ConfigValidation check(Config other, Config own) {
    if (!other.hasPath(KEY)
        || MinorVersions.areNeighbours(other.getString(KEY), own.getString(KEY))) {
      return Valid$.MODULE$;
    }
    String why =
        "versions %s and %s are more than one minor version apart; upgrade all nodes one version at a time"
            .formatted(own.getString(KEY), other.getString(KEY));
    return new Invalid(CollectionConverters.asScala(List.of(why)).toList());
  }
}
