package io.mycelium.actors.event;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProvider;

/**
 * Writes each {@link WireMessage} as CBOR, with its {@link WireNames name} as the manifest. Once
 * the sender's {@link HybridClock} has a reading, a second CBOR item follows: the array of its
 * milliseconds and counter.
 */
public final class WireSerializer extends SerializerWithStringManifest {
  /** The serializer id. It is sent with every message, so it must never change. */
  private static final int ID = 47_002;

  private final ObjectMapper mapper;
  private final WireNames names;
  private final HybridClock clock;

  /** Called by Pekko. */
  public WireSerializer(ExtendedActorSystem system) {
    this.mapper =
        JacksonObjectMapperProvider.get(system)
            .getOrCreate("jackson-cbor", Optional.of(new CBORFactory()));
    this.clock = HybridClock.of(system);
    this.names = WireNames.from(system.settings().config());
  }

  @Override
  public int identifier() {
    return ID;
  }

  @Override
  public String manifest(Object message) {
    return names.of(message.getClass());
  }

  @Override
  public byte[] toBinary(Object message) {
    try {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      mapper.writeValue(bytes, message);
      HybridTime time = clock.last();
      if (!time.equals(HybridTime.ZERO)) {
        mapper.writeValue(bytes, new long[] {time.wallMs(), time.counter()});
      }
      return bytes.toByteArray();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    // For this exception Pekko drops the message and keeps the connection: the sender may be newer.
    Class<?> type =
        names
            .type(manifest)
            .orElseThrow(() -> new NotSerializableException("unknown message " + manifest));
    try (JsonParser items = mapper.createParser(bytes)) {
      Object message = mapper.readValue(items, type);
      if (items.nextToken() == JsonToken.START_ARRAY) {
        clock.merge(new HybridTime(items.nextLongValue(0), items.nextLongValue(0)));
      }
      return message;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
