package io.mycelium.node.release;

import io.mycelium.distribution.release.WitnessedHead;
import io.mycelium.distribution.source.SmallFile;
import io.mycelium.distribution.source.SourceException;
import io.mycelium.distribution.source.SourceSettings;
import io.mycelium.distribution.source.access.Addresses;
import io.mycelium.distribution.trust.KeyGroup;
import io.mycelium.distribution.trust.KeyId;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.VerificationException;
import java.net.URI;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the signatures of external witnesses from the addresses that the operator has set. The
 * fleet's root names the witnesses; a signature's location proves nothing.
 */
final class OutsideWitnesses {
  private static final Logger LOG = LoggerFactory.getLogger(OutsideWitnesses.class);

  private final List<SourceSettings> places;
  private final Map<URI, String> told = new ConcurrentHashMap<>();

  OutsideWitnesses(List<SourceSettings> places) {
    this.places = places;
  }

  /** The newest signed head of each witness of a fleet that can be read now. Blocks. */
  List<WitnessedHead> read(KeyId fleet, KeyGroup named) {
    return List.copyOf(signed(fleet, named).keySet());
  }

  /** The same with the bytes that each has signed, so that others can check them. */
  Map<WitnessedHead, byte[]> signed(KeyId fleet, KeyGroup named) {
    Map<KeyId, WitnessedHead> newest = new HashMap<>();
    Map<WitnessedHead, byte[]> signed = new HashMap<>();
    for (SourceSettings place : places) {
      try {
        byte[] bytes = SmallFile.read(place, WitnessedHead.MAX_BYTES);
        WitnessedHead head = WitnessedHead.verify(bytes, fleet, id -> require(named, id));
        signed.put(head, bytes);
        newest.merge(
            head.witness(), head, BinaryOperator.maxBy(Comparator.comparing(WitnessedHead::at)));
      } catch (SourceException | VerificationException | IllegalArgumentException e) {
        tell(place.address(), String.valueOf(e.getMessage()));
      }
    }
    signed.keySet().retainAll(newest.values());
    return signed;
  }

  /** Logs a failure only when it changes, since the read repeats every few seconds. */
  private void tell(URI address, String why) {
    if (!why.equals(told.put(address, why))) {
      LOG.warn("can't read a witness signature from {}: {}", Addresses.shown(address), why);
    }
  }

  private static PublicKeySet require(KeyGroup named, KeyId id) {
    return named
        .key(id)
        .orElseThrow(
            () ->
                new VerificationException(
                    VerificationException.Reason.UNKNOWN_KEY,
                    "key %s is not a witness of this fleet; the root names %s"
                        .formatted(id, named)));
  }
}
