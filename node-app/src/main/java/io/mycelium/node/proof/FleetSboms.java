package io.mycelium.node.proof;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.audit.replay.BundleSboms;
import io.mycelium.audit.replay.Sboms;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.bundle.Manifest;
import io.mycelium.distribution.cache.ComponentDiskCache;
import io.mycelium.node.api.bundle.BundleOrders;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.node.wiring.NodeRelay;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The SBOMs of the bundles that this member or another one has. */
public final class FleetSboms implements Sboms {
  /** The relayed route by which another member is asked; it is no part of the HTTP API. */
  public static final String ROUTE = "GET sbom";

  private static final int FOUND = 200;
  private static final int MISSING = 404;

  /** Below the limit of a message between nodes. */
  private static final int MAX_ANSWER_CHARACTERS = 900_000;

  private final NodeContext context;
  private final Sboms own;
  private final Map<Digest, List<String>> read = new ConcurrentHashMap<>();

  /** Reads from the source folder and from this cache. */
  public FleetSboms(NodeContext context, ComponentDiskCache cache) {
    Path source = context.self().directory().source();
    this.context = context;
    this.own = new BundleSboms((bundle, index) -> BundleOrders.read(source, cache, bundle, index));
  }

  @Override
  public Optional<List<String>> libraries(Manifest bundle) {
    Optional<List<String>> here = ofThisMember(bundle);
    return here.filter(purls -> Sboms.isCompared(bundle, purls))
        .or(() -> ofOthers(bundle).map(purls -> remember(bundle, purls)))
        .or(() -> here);
  }

  private Optional<List<String>> ofThisMember(Manifest bundle) {
    return Optional.ofNullable(read.get(bundle.root()))
        .or(() -> own.libraries(bundle).map(purls -> remember(bundle, purls)));
  }

  /** A list that was not compared with the files may be completed later. */
  private List<String> remember(Manifest bundle, List<String> purls) {
    if (Sboms.isCompared(bundle, purls)) {
      read.put(bundle.root(), purls.stream().map(String::intern).toList());
    }
    return purls;
  }

  private Optional<List<String>> ofOthers(Manifest bundle) {
    Map<String, String> query = Map.of("root", bundle.root().hex());
    return context.cluster().get().reachable().stream()
        .filter(member -> Sboms.isOpenIn(bundle) && !member.equals(context.node()))
        .flatMap(member -> NodeRelay.of(context).call(member, ROUTE, query).stream())
        .filter(answer -> answer.status() == FOUND)
        .findFirst()
        .map(answer -> answer.json().lines().toList());
  }

  /** Answers another member, with a package URL on each line. */
  public RelayEndpoint.Answer serve(RelayEndpoint.Request request) {
    return context
        .registry()
        .verified()
        .bundles()
        .filter(bundle -> bundle.publication().root().hex().equals(request.query().get("root")))
        .findFirst()
        .map(bundle -> bundle.verified().manifest())
        .flatMap(this::ofThisMember)
        .map(purls -> String.join("\n", purls))
        .filter(text -> text.length() <= MAX_ANSWER_CHARACTERS)
        .map(text -> new RelayEndpoint.Answer(FOUND, text))
        .orElse(new RelayEndpoint.Answer(MISSING, ""));
  }
}
