package io.mycelium.actors.agent.peer;

import io.mycelium.actors.spore.CardSigner;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.cbor.CborException;
import io.mycelium.distribution.download.DownloadReport;
import io.mycelium.distribution.peer.P2PClient;
import io.mycelium.distribution.reputation.Complaint;
import io.mycelium.distribution.reputation.DeliveryNote;
import io.mycelium.distribution.reputation.DeliveryNote.Delivery;
import io.mycelium.distribution.reputation.Reputation;
import io.mycelium.distribution.reputation.ReputationFile;
import io.mycelium.distribution.reputation.SourceStanding;
import io.mycelium.distribution.reputation.UnprovenSource;
import io.mycelium.distribution.source.Source;
import java.net.InetAddress;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's record of its peers' reliability. It asks the sender of a corrupt chunk for a signed
 * note, passes complaints to nodes that ask for a bundle, and takes in others' complaints.
 */
public final class PeerReputation {
  /** The most complaints that one answer carries, the latest. */
  public static final int MAX_COMPLAINTS = 4;

  private static final Logger LOG = LoggerFactory.getLogger(PeerReputation.class);

  /**
   * The collaborators of the reputation.
   *
   * @param opinions the standing of each peer
   * @param file stores the standings across restarts
   * @param stated the chunks of the releases that this node knows
   * @param signer the node's key
   * @param clock dates the signed complaints
   */
  public record Ports(
      Reputation opinions,
      ReputationFile file,
      Reputation.StatedDigests stated,
      CardSigner signer,
      InstantSource clock) {}

  private final PeerEndpoints doors;
  private final Ports ports;
  private final SequencedMap<NodeId, Complaint> complaints = new LinkedHashMap<>();

  /** Creates the record of one node; {@code doors} reaches the senders of corrupt chunks. */
  public PeerReputation(PeerEndpoints doors, Ports ports) {
    this.doors = doors;
    this.ports = ports;
  }

  /** The candidates to ask, best first. */
  List<NodeId> order(List<NodeId> candidates) {
    return ports.opinions().order(candidates);
  }

  /** Wraps a peer's source, limiting its concurrent requests until the peer has proven reliable. */
  Source bounded(NodeId node, Source peer) {
    return ports.opinions().of(node).standing() == SourceStanding.PROVEN
        ? peer
        : new UnprovenSource(peer);
  }

  /** Records a download's results, and asks the senders of corrupt chunks for delivery notes. */
  void learn(DownloadReport report) {
    ports.opinions().learn(report);
    ports.file().keep();
    for (DownloadReport.Blame blame : report.blamed()) {
      P2PClient.nodeOf(blame.source())
          .ifPresent(
              peer ->
                  askNote(peer, report.root(), blame)
                      .exceptionally(failure -> Optional.empty())
                      .thenAccept(note -> complain(peer, note.orElse(null))));
    }
  }

  private CompletionStage<Optional<DeliveryNote>> askNote(
      NodeId peer, Digest root, DownloadReport.Blame blame) {
    return doors
        .noteOf(peer, root, blame.chunk())
        .thenApply(answer -> DeliveryNote.verify(answer.note()))
        .thenApply(
            note -> {
              Delivery delivery = note.delivery();
              boolean admits =
                  note.node().equals(peer)
                      && delivery.root().equals(root)
                      && delivery.chunk() == blame.chunk()
                      && !delivery.digest().equals(blame.expected());
              return admits ? Optional.of(note) : Optional.empty();
            });
  }

  private void complain(NodeId peer, @Nullable DeliveryNote note) {
    LOG.warn(
        "node {} sent a wrong chunk and {}",
        peer,
        note == null ? "denies it" : "has signed for it");
    CardSigner signer = ports.signer();
    tell(Complaint.sign(peer, ports.clock().instant(), note, signer.publicKey(), signer::sign));
  }

  private void tell(Complaint complaint) {
    synchronized (complaints) {
      complaints.putLast(complaint.about(), complaint);
      if (complaints.size() > MAX_COMPLAINTS) {
        complaints.pollFirstEntry();
      }
    }
  }

  /** This node's signed complaints, for nodes that are about to choose a peer. */
  public List<byte[]> complaints() {
    synchronized (complaints) {
      return complaints.values().stream().map(Complaint::signed).toList();
    }
  }

  /**
   * Takes in a node's complaints. One without proof counts only if it comes from its author; one
   * with proof is passed on.
   */
  public void hear(NodeId from, InetAddress address, List<byte[]> signed) {
    for (byte[] each : signed.subList(0, Math.min(MAX_COMPLAINTS, signed.size()))) {
      try {
        Complaint complaint = Complaint.verify(each);
        if ((complaint.note() != null || complaint.reporter().equals(from))
            && ports.opinions().hear(complaint, address, ports.stated())) {
          LOG.warn(
              "node {} has signed for a wrong chunk, as reported by {}", complaint.about(), from);
          ports.file().keep();
          tell(complaint);
        }
      } catch (CborException | IllegalArgumentException e) {
        LOG.info("node {} sent an invalid complaint: {}", from, e.getMessage());
      }
    }
  }
}
