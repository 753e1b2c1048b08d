package io.mycelium.node.rotation;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.audit.proof.Succession;
import io.mycelium.cluster.MutualTls;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.peer.NodeChannels;
import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.fleet.routes.KeyReplacementApi;
import io.mycelium.fleet.routes.KeyReplacementApi.SpreadFacts;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.journal.JournalPassword;
import io.mycelium.machine.rotation.AuthorityReplacement;
import io.mycelium.machine.rotation.PasswordChannel;
import io.mycelium.machine.rotation.Spread;
import io.mycelium.machine.rotation.SuccessionRecord;
import io.mycelium.machine.settings.NodeSettings;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.bundle.DataPlane;
import io.mycelium.node.problem.Problems;
import io.mycelium.node.secret.SecretsKeyReplacement;
import io.mycelium.node.wiring.LocalNode;
import io.mycelium.node.wiring.NodeContext;
import io.mycelium.persistence.plugin.SystemStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Wires a member's part in the replacement of keys. */
public final class KeyWiring {
  private static final Duration FOLLOW_EVERY = Duration.ofMinutes(1);
  private static final String SECRETS = "secrets";

  private final NodeContext context;
  private final FleetDirectory fleet;
  private final Supplier<List<FleetMember>> roster;
  private final SecretsKeyReplacement secrets;
  private final NodeAuthority authority;
  private final StepRelay relay;

  /** Starts nothing yet; the roster of a fleet on loopback is empty. */
  public KeyWiring(
      NodeContext context, Supplier<List<FleetMember>> roster, SecretsKeyReplacement secrets) {
    LocalNode self = context.self();
    this.context = context;
    this.fleet = self.directory();
    this.roster = roster;
    this.secrets = secrets;
    this.relay = new StepRelay(context, roster);
    String host = self.address().isAdvertised() ? self.address().host() : self.identity().host();
    this.authority = new NodeAuthority(context, host, roster, this::readSuccession);
  }

  private void readSuccession() {
    new SuccessionRecord(new AuthorityFiles(fleet), SystemStore.of(context.system()).records())
        .sync(context.registry().verified().root());
  }

  /** Starts to follow the authority and to renew the certificate, and returns the routes. */
  public List<Route> start(Problems problems) {
    problems.include("keys", this::problems);
    context.repeatBlocking(
        "following the certificate authority",
        FOLLOW_EVERY,
        () -> {
          readSuccession();
          authority.renew();
        });
    return List.of(
        Route.of(
            KeyReplacementApi.GET_SUCCESSION,
            _ ->
                new KeyReplacementApi.SuccessionText(
                    new AuthorityFiles(fleet)
                        .succession()
                        .map(Succession::encoded)
                        .orElse(new byte[0]))),
        Route.of(KeyReplacementApi.SPREAD, (_, order) -> spread(order.step())),
        Route.of(
            KeyReplacementApi.REPLACE_SECRETS_KEY, request -> replaceSecretsKey(request.who())),
        Route.of(
            KeyReplacementApi.ENCRYPT_SECRETS,
            request -> Resource.of(SECRETS, secrets.round(request.who()))));
  }

  private ListPage spread(String text) {
    Spread.Step step =
        Stream.of(Spread.Step.values())
            .filter(each -> each.text().equals(text))
            .findFirst()
            .orElseThrow(
                () ->
                    new ApiException(
                        ApiError.INVALID,
                        "the step is '%.50s'; send check, authority, certificate or journal"
                            .formatted(text)));
    List<SpreadFacts> answers =
        switch (step) {
          case CHECK -> List.of();
          case AUTHORITY, CERTIFICATE -> relay.toAll(text, new AuthorityFiles(fleet).pin(), true);
          case JOURNAL -> relay.toAll(text, context.node().value(), false);
        };
    return ListPage.of(answers.stream().map(each -> Resource.of(each.name(), each)).toList());
  }

  private Resource replaceSecretsKey(Principal who) {
    Digest key = secrets.begin(who, this::spreadSecretsKey);
    return Resource.of(SECRETS, new KeyReplacementApi.SecretsKeyFacts(key.hex()));
  }

  private void spreadSecretsKey(Digest key) {
    for (SpreadFacts node : relay.toAll(SECRETS, key.hex(), false)) {
      if (node.state().equals("failed")) {
        throw new ApiException(
            ApiError.UNAVAILABLE,
            "the old key stays in use, because %s did not take the new one: %s; try again"
                .formatted(node.name(), node.reason()));
      }
    }
  }

  /** Offers the first key for secrets to the running members; one of them must take it. Blocks. */
  public static void spreadFirstKey(NodeContext context, Digest key) {
    List<SpreadFacts> others =
        new StepRelay(context, List::of).toAll(SECRETS, key.hex(), false).stream().skip(1).toList();
    if (!others.isEmpty() && others.stream().allMatch(node -> node.state().equals("failed"))) {
      throw new ApiException(
          ApiError.UNAVAILABLE,
          "nothing was stored, because no second member took the key for secrets (%s: %s); try again"
              .formatted(others.getFirst().name(), others.getFirst().reason()));
    }
  }

  /** Takes a step that a member asks for. Blocks. */
  public RelayEndpoint.Answer serve(RelayEndpoint.Request request) {
    String step = request.query().getOrDefault(NodeAuthority.STEP, "");
    String value = request.query().getOrDefault(NodeAuthority.VALUE, "");
    if (step.equals(SECRETS)) {
      return NodeAuthority.answer(() -> takeSecretsKey(Digest.ofHex(value)));
    }
    return step.equals(Spread.Step.JOURNAL.text())
        ? NodeAuthority.answer(() -> takePassword(value))
        : authority.serve(request);
  }

  private void takeSecretsKey(Digest key) {
    if (!secrets.obtain(key)) {
      throw new WardenException("no member sent it the key");
    }
  }

  private void takePassword(String from) {
    if (fleet.nodeIds().containsValue(from)) {
      return;
    }
    FleetMember member =
        roster.get().stream()
            .filter(each -> each.id().equals(from))
            .findFirst()
            .orElseThrow(() -> new WardenException("it does not know the asking member yet"));
    try {
      passwords(fleet, context.self().tls(), context.settings()).takeFrom(member);
    } catch (IOException e) {
      throw new WardenException(
          "%s did not send it the password: %s".formatted(member.name(), OperatorWords.reason(e)),
          e);
    }
  }

  /** The way to the journal's password of other members; it works before the node has started. */
  public static PasswordChannel passwords(
      FleetDirectory fleet, MutualTls tls, NodeSettings settings) {
    return new PasswordChannel(
        fleet,
        new NodeChannels(
            DataPlane.transport(tls, settings.dataPlane()),
            DataPlane.mutualTls(tls),
            (_, _, wire) -> wire.close()));
  }

  private List<Problem> problems() {
    MutualTls tls = context.self().tls();
    Map<String, Boolean> unfinished =
        new TreeMap<>(
            Map.of(
                "authority",
                AuthorityReplacement.isUnfinished(fleet)
                    || !tls.chain().contains(tls.authorities().current()),
                "journal",
                JournalPassword.of(fleet).filter(JournalPassword::isUnfinished).isPresent(),
                SECRETS,
                secrets.isUnfinished()));
    Instant now = InstantSource.system().instant();
    return unfinished.keySet().stream()
        .filter(key -> unfinished.getOrDefault(key, false))
        .map(
            key ->
                ProblemCode.REPLACEMENT_UNFINISHED.of(
                    "key/" + key,
                    now,
                    "the replacement has begun, and %s has not seen it end"
                        .formatted(context.self().name()),
                    "run 'mycelium keys replace %s' again, on the same machine if it still exists"
                        .formatted(key)))
        .toList();
  }
}
