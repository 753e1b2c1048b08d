package io.mycelium.machine.rotation;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.mycelium.api.NodeId;
import io.mycelium.distribution.peer.NodeChannels;
import io.mycelium.distribution.peer.Wire;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.operator.OperatorWords;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.machine.identity.FleetMember;
import io.mycelium.machine.journal.JournalPassword;
import io.mycelium.persistence.JournalUnavailableException;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands the journal's password from one member to another, under mutual TLS on the data plane. It
 * needs neither the journal nor the cluster, which a member with an old password can't reach.
 */
public record PasswordChannel(FleetDirectory fleet, NodeChannels channels) {
  /** The purpose of the channel. */
  public static final int PURPOSE = 8;

  private static final Logger LOG = LoggerFactory.getLogger(PasswordChannel.class);
  private static final int MAX_BYTES = 16 << 10;
  private static final Duration LIMIT = Duration.ofSeconds(5);

  /** Answers a member; the caller has checked that it is one. */
  public static void serve(FleetDirectory fleet, Wire wire) throws IOException {
    try (wire) {
      List<String> offer = JournalPassword.of(fleet).map(JournalPassword::offer).orElse(List.of());
      byte[] json = Json.write(offer).getBytes(StandardCharsets.UTF_8);
      wire.write(
          ByteBuffer.allocate(Integer.BYTES + json.length).putInt(json.length).put(json).flip());
    }
  }

  /** Takes the password that a member has just changed. Blocks. */
  public void takeFrom(FleetMember member) throws IOException {
    Optional<JournalPassword> password = JournalPassword.of(fleet);
    if (password.isPresent()) {
      password.get().require(offerOf(member).stream().limit(1).toList());
    }
  }

  /**
   * Looks for a password that works, if the store refuses this machine's. Blocks.
   *
   * @param news is run first then, since the members may have a new authority too
   */
  public void catchUp(List<FleetMember> members, Runnable news) {
    JournalPassword password = JournalPassword.of(fleet).orElse(null);
    try {
      if (password == null || password.adopt(password.offer())) {
        return;
      }
      news.run();
      for (FleetMember member : members) {
        if (member.takesWorkers() && adopts(password, member)) {
          LOG.info("took the journal's new password from {}", member.name());
          return;
        }
      }
    } catch (JournalUnavailableException e) {
      LOG.debug("no password can be tried while the store is down", e);
    }
  }

  private boolean adopts(JournalPassword password, FleetMember member) {
    try {
      return !fleet.nodeNames().contains(member.name()) && password.adopt(offerOf(member));
    } catch (IOException e) {
      LOG.debug("{} did not send the password: {}", member.name(), OperatorWords.reason(e));
      return false;
    }
  }

  private List<String> offerOf(FleetMember member) throws IOException {
    URI at = URI.create("https://" + member.gateway());
    try (Wire wire =
        channels.connect(
            new NodeId(member.id()), new InetSocketAddress(at.getHost(), at.getPort()), PURPOSE)) {
      // A channel has no timeout.
      CompletableFuture.delayedExecutor(LIMIT.toMillis(), TimeUnit.MILLISECONDS)
          .execute(() -> close(wire));
      int length = read(wire, Integer.BYTES).getInt();
      if (length < 0 || length > MAX_BYTES) {
        throw new IOException(
            "its answer has %d bytes, the limit is %d".formatted(length, MAX_BYTES));
      }
      return List.of(Json.MAPPER.readValue(read(wire, length).array(), String[].class));
    } catch (JsonProcessingException e) {
      // The parser's message may quote a password.
      throw new IOException("its answer is malformed");
    }
  }

  private static ByteBuffer read(Wire wire, int length) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    while (bytes.hasRemaining()) {
      if (wire.read(bytes) < 0) {
        throw new EOFException("it does not count this node as a member");
      }
    }
    return bytes.flip();
  }

  private static void close(Wire wire) {
    try {
      wire.close();
    } catch (IOException e) {
      LOG.debug("a channel did not close in order", e);
    }
  }
}
