package io.mycelium.benchmarks.scale;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.remote.artery.RemoteInstrument;

/** Counts the messages that the members in this JVM send to each other, by their class. */
public final class MessageCounter extends RemoteInstrument {
  static final Map<String, Long> SENT = new ConcurrentHashMap<>();

  /** Any number from 1 to 31 that no other instrument has. */
  private static final byte ID = 20;

  /** Called by Pekko. */
  public MessageCounter() {}

  @Override
  public byte identifier() {
    return ID;
  }

  @Override
  public void remoteMessageSent(ActorRef to, Object message, ActorRef from, int size, long time) {
    Object content = message instanceof ShardingEnvelope<?> envelope ? envelope.message() : message;
    String name = content.getClass().getName();
    SENT.merge(name.substring(name.lastIndexOf('.') + 1), 1L, Long::sum);
  }

  @Override
  public void remoteMessageReceived(
      ActorRef to, Object message, ActorRef from, int size, long time) {}

  @Override
  public void remoteWriteMetadata(ActorRef to, Object message, ActorRef from, ByteBuffer buffer) {}

  @Override
  public void remoteReadMetadata(ActorRef to, Object message, ActorRef from, ByteBuffer buffer) {}
}
