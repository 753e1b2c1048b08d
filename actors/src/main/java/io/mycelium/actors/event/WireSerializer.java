package io.mycelium.actors.event;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProvider;

/** Writes each {@link WireMessage} as CBOR, with its {@link WireNames name} as the manifest. */
public final class WireSerializer extends SerializerWithStringManifest {
  /** Sent with every message, so it never changes. */
  private static final int ID = 47_002;

  private final ObjectMapper mapper;
  private final WireNames names;

  /** Called by Pekko. */
  public WireSerializer(ExtendedActorSystem system) {
    this.mapper =
        JacksonObjectMapperProvider.get(system)
            .getOrCreate("jackson-cbor", Optional.of(new CBORFactory()));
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
      return mapper.writeValueAsBytes(message);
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
    try {
      return mapper.readValue(bytes, type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
