package io.mycelium.machine.join;

import io.mycelium.api.NodeId;
import io.mycelium.cluster.NodeCertificates;
import io.mycelium.cluster.NodeIdentity;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.fleet.operator.WardenException;
import io.mycelium.machine.egress.Egress;
import io.mycelium.machine.egress.RouteRace;
import io.mycelium.machine.identity.AuthorityFiles;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.identity.Machine;
import io.mycelium.machine.identity.PinnedPost;
import io.mycelium.machine.identity.RevokedNodes;
import io.mycelium.machine.settings.LinkSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks and corrects the addresses at which a worker knows the members. */
public final class MemberAddresses {
  private final FleetDirectory fleet;
  private final Path node;

  /** The addresses known to the worker in this directory. */
  public MemberAddresses(FleetDirectory fleet) {
    this.fleet = fleet;
    this.node = fleet.node(fleet.nodeNames().getFirst());
  }

  /** The first HOST:PORT at which the worker can open its link; refuses if there is none. */
  public String requireGateway() {
    List<FleetMember> members = members().toList();
    return requireGateway(
        post(),
        members.stream().map(FleetMember::gateway).toList(),
        members.stream().map(member -> URI.create(member.api())).toList());
  }

  /**
   * The first reachable gateway among these data planes, and the APIs that may stand in for them.
   */
  static String requireGateway(PinnedPost post, List<String> gateways, List<URI> apis) {
    Egress egress = post.egress();
    List<String> failures = new ArrayList<>();
    for (String gateway : gateways) {
      try {
        List<Egress.Route> routes = egress.routes(List.of(URI.create("https://" + gateway)));
        RouteRace.run(routes, Egress.CONNECT_LIMIT, egress::open).connection().close();
        return gateway;
      } catch (IOException e) {
        failures.add("%s (%s)".formatted(gateway, OperatorWords.reason(e)));
      }
    }
    for (URI api : apis) {
      try {
        if (post.greet(api).servesDataPlane()) {
          return api.getAuthority();
        }
        failures.add(api.getAuthority() + " (its version takes no workers on the API's port)");
      } catch (IOException e) {
        failures.add("%s (%s)".formatted(api.getAuthority(), OperatorWords.reason(e)));
      }
    }
    throw new WardenException(
        "this machine can't reach a member of the fleet at %s; start one, open the port in the firewall, or correct --advertise there. If it has moved, run 'mycelium join NEW-URL'"
            .formatted(String.join(", ", failures)));
  }

  private PinnedPost post() {
    return new PinnedPost(new AuthorityFiles(fleet).pin(), LinkSettings.egressOf(fleet));
  }

  private Stream<FleetMember> members() {
    return FleetMember.readCopy(node).stream().filter(FleetMember::takesWorkers);
  }

  /** Whether the worker knows a member at this URL. */
  public boolean has(URI url) {
    return members().anyMatch(member -> URI.create(member.api()).equals(url));
  }

  /**
   * Stores the URL as the address of the member that answers there, unless that member also answers
   * where the worker knows it: the URL may be that of a load balancer. The member's certificate is
   * the proof, and its first view then corrects all other addresses.
   *
   * @return the member, if its address has changed
   * @throws IOException if no member of the worker's fleet answers at the URL
   */
  public Optional<FleetMember> follow(URI url) throws IOException {
    new AuthorityNews(fleet).askAt(url);
    NodeId id = memberAt(url);
    if (isRemoved(id)) {
      throw new IOException("node %s was removed from the fleet".formatted(id.shortForm()));
    }
    Optional<FleetMember> known =
        members().filter(member -> member.id().equals(id.value())).findFirst();
    if (known
        .map(member -> URI.create(member.api()))
        .filter(at -> at.equals(url) || isAt(id, at))
        .isPresent()) {
      return Optional.empty();
    }
    FleetMember moved =
        new FleetMember(
            known.map(FleetMember::name).orElse(id.shortForm()),
            id.value(),
            url.toString(),
            known.map(FleetMember::warden).orElse(""),
            known.map(FleetMember::authority).orElse(true),
            false,
            false,
            url.getHost()
                + ":"
                + known.map(at -> URI.create("https://" + at.gateway())).orElse(url).getPort());
    Stream<FleetMember> others =
        FleetMember.readCopy(node).stream().filter(member -> !member.id().equals(id.value()));
    FleetMember.writeCopy(node, Stream.concat(Stream.of(moved), others).toList());
    Machine before = Machine.of(fleet.root()).orElseThrow();
    new Machine(
            before.advertise(),
            before.bind(),
            before.zone(),
            JoinClient.resolve(url).orElse(before.peer()))
        .write(fleet.root());
    return Optional.of(moved);
  }

  private boolean isRemoved(NodeId member) {
    return RevokedNodes.open(fleet.revoked()).has(member)
        || FleetMember.readCopy(node).stream()
            .anyMatch(each -> each.id().equals(member.value()) && each.removed());
  }

  private boolean isAt(NodeId member, URI url) {
    try {
      return memberAt(url).equals(member);
    } catch (IOException silent) {
      return false;
    }
  }

  private NodeId memberAt(URI url) throws IOException {
    byte[] certificate = NodeCertificates.encoded(post().greet(url).certificate());
    try {
      return new NodeId(
          NodeIdentity.nodeIdOf(
              new NodeCertificates(fleet.fleet(), new AuthorityFiles(fleet)::authorities)
                  .keyOf(certificate, InstantSource.system().instant())));
    } catch (CertificateException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
