package io.mycelium.distribution.release;

import io.mycelium.api.ComponentId;
import io.mycelium.api.VersionRange;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.BundleLimits;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Dependency;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.bundle.Platform;
import io.mycelium.distribution.bundle.Service;
import io.mycelium.distribution.cbor.CborReader;
import io.mycelium.distribution.cbor.CborWriter;
import io.mycelium.distribution.trust.KeyId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * The facts of a manifest by which releases are chosen and searched. They stay in memory, and most
 * versions of a component have the same.
 *
 * @param drains whether it has the operation {@link #DRAIN}
 */
public record Traits(
    KeyId publisher,
    String platform,
    VersionRange api,
    List<Dependency> dependencies,
    List<Service> provides,
    List<Service> requires,
    Duration retention,
    Isolation isolation,
    boolean restricted,
    boolean image,
    boolean runsSteps,
    boolean drains) {
  /** The operation by which a component says that it keeps data on nodes. */
  public static final String DRAIN = "mycelium.drain";

  /** Copies the lists. */
  public Traits {
    dependencies = List.copyOf(dependencies);
    provides = List.copyOf(provides);
    requires = List.copyOf(requires);
  }

  static Traits of(Manifest manifest) {
    return new Traits(
        manifest.publisher(),
        manifest.platform(),
        manifest.api(),
        manifest.dependencies(),
        manifest.provides(),
        manifest.requires(),
        manifest.retention(),
        manifest.isolation(),
        manifest.restricted(),
        manifest.image().isPresent(),
        manifest.runsSteps(),
        manifest.operations().containsKey(DRAIN));
  }

  /** Whether it is a program, and no Java component. */
  public boolean program() {
    return isolation == Isolation.PROGRAM;
  }

  /** Whether the bundle runs on a node of this platform. */
  public boolean runsOn(String node) {
    return platform.equals(Declaration.ANY_PLATFORM) || Platform.canonical(platform).equals(node);
  }

  byte[] encoded() {
    CborWriter out = new CborWriter().array(12).bytes(publisher.bytes());
    out.text(platform).text(api.toString());
    out.array(dependencies.size());
    dependencies.forEach(is -> link(out, is.component().value(), is.range()));
    for (List<Service> services : List.of(provides, requires)) {
      out.array(services.size());
      services.forEach(is -> link(out, is.contract(), is.range()));
    }
    out.integer(retention.toSeconds()).text(isolation.text());
    return out.bool(restricted).bool(image).bool(runsSteps).bool(drains).toBytes();
  }

  private static void link(CborWriter out, String name, VersionRange range) {
    out.array(2).text(name).text(range.toString());
  }

  static Traits decode(byte[] encoded) {
    CborReader in = new CborReader(encoded, encoded.length);
    in.array(12);
    Traits traits =
        new Traits(
            KeyId.of(Digest.ofRaw(in.bytes(Digest.BYTES))),
            text(in),
            VersionRange.parse(text(in)),
            links(in, (name, range) -> new Dependency(new ComponentId(name), range)),
            links(in, Service::new),
            links(in, Service::new),
            Duration.ofSeconds(in.integer(0, Declaration.MAX_RETENTION.toSeconds())),
            Isolation.parse(text(in)),
            in.bool(),
            in.bool(),
            in.bool(),
            in.bool());
    in.end();
    return traits;
  }

  private static <T> List<T> links(CborReader in, BiFunction<String, VersionRange, T> link) {
    List<T> links = new ArrayList<>();
    for (int left = in.array(BundleLimits.MAX_LINKS); left > 0; left--) {
      in.array(2);
      links.add(link.apply(text(in), VersionRange.parse(text(in))));
    }
    return links;
  }

  private static String text(CborReader in) {
    return in.text(BundleLimits.MAX_MANIFEST_BYTES);
  }
}
