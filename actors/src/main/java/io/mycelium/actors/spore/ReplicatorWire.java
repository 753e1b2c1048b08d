package io.mycelium.actors.spore;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorSelectionMessage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.SelectChildName;
import org.apache.pekko.actor.SelectionPathElement;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.Replicator$Internal$DataEnvelope;
import org.apache.pekko.cluster.ddata.Replicator$Internal$Gossip;
import org.apache.pekko.cluster.ddata.Replicator$Internal$Status;
import org.apache.pekko.cluster.ddata.Replicator$Internal$Write;
import org.apache.pekko.cluster.ddata.VersionVector;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.util.ByteString;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/**
 * How many bytes the messages of Pekko's replicators have on a connection, before TLS: they are
 * encoded by its own serializers. The headers are those of Artery, for senders and receivers that
 * it knows by number.
 */
public final class ReplicatorWire implements AutoCloseable {
  private static final int HEADER_BYTES = 32;
  private static final int DIGEST_BYTES = 20;

  /** The actor that awaits an answer is new each time, so Artery writes out its address. */
  private static final int ANSWER_BYTES =
      HEADER_BYTES
          + "pekko://mycelium@192.168.100.100:17355/system/ddataReplicator/$aB#-1234567890"
              .length();

  /** The actor system only encodes, so it logs nothing. */
  private static final Config SILENT =
      ConfigFactory.parseString(
          "pekko { use-slf4j = off, loggers = [], loglevel = OFF, stdout-loglevel = OFF }");

  private static final UniqueAddress NODE =
      new UniqueAddress(new Address("pekko", "mycelium", "192.168.100.100", 17355), Long.MAX_VALUE);
  private static final Option<Object> UID = Option.apply(Long.MAX_VALUE);
  private static final List<SelectionPathElement> REPLICATOR =
      List.of(new SelectChildName("system"), new SelectChildName("ddataReplicator"));

  private final ActorSystem system =
      ActorSystem.create("simulation", SILENT.withFallback(ConfigFactory.defaultReference()));
  private final Serialization serialization = SerializationExtension.get(system);

  /** The size of a status message with one node's digests of these keys. */
  public int status(Collection<String> keys) {
    Map<String, ByteString> digests =
        keys.stream()
            .collect(
                Collectors.toMap(key -> key, key -> ByteString.fromArray(new byte[DIGEST_BYTES])));
    return toReplicator(new Replicator$Internal$Status(scala(digests), 0, 1, UID, UID));
  }

  /** The size of a gossip message with these values, compressed. */
  public int gossip(Map<String, ? extends ReplicatedData> values, boolean sendBack) {
    Map<String, Replicator$Internal$DataEnvelope> envelopes =
        values.entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, each -> envelope(each.getValue())));
    return HEADER_BYTES
        + bytes(new Replicator$Internal$Gossip(scala(envelopes), sendBack, UID, UID));
  }

  /** The size of a write of one value. */
  public int write(String key, ReplicatedData value) {
    return toReplicator(new Replicator$Internal$Write(key, envelope(value), Option.apply(NODE)));
  }

  /** The size of the acknowledgement of a write. */
  public int written() {
    return ANSWER_BYTES;
  }

  private int toReplicator(Object message) {
    return HEADER_BYTES
        + bytes(
            new ActorSelectionMessage(
                message, CollectionConverters.asScala(REPLICATOR).toList(), false));
  }

  private int bytes(Object message) {
    return serialization.serialize(message).get().length;
  }

  private static Replicator$Internal$DataEnvelope envelope(ReplicatedData value) {
    return new Replicator$Internal$DataEnvelope(value, scala(Map.of()), VersionVector.empty());
  }

  private static <K, V> scala.collection.immutable.Map<K, V> scala(Map<K, V> map) {
    return scala.collection.immutable.Map.from(CollectionConverters.asScala(map));
  }

  @Override
  public void close() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }
}
