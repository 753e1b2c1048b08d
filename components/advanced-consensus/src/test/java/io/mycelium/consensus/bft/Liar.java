package io.mycelium.consensus.bft;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.Messaging;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskContext;
import io.mycelium.consensus.AdvancedConsensus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * The whole component, with a BFT member that lies. It proposes another block to each member, and
 * replaces each vote by two conflicting ones and a forged one. The fleet test puts this class into
 * a copy of the bundle.
 */
public final class Liar implements Component {
  private final Component honest = new AdvancedConsensus();
  private final SignatureScheme scheme = new Ed25519Scheme();

  @Override
  public void start(ComponentContext context) throws Exception {
    GroupStore store = new GroupStore(context, "main", scheme);
    Messaging lying =
        changed(
            Messaging.class,
            context.messaging(),
            "send",
            arguments -> {
              try {
                NodeId to = (NodeId) arguments[0];
                context
                    .messaging()
                    .send(
                        to, lies(context, store.latest().orElseThrow(), to, (byte[]) arguments[1]));
                return to;
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
    honest.start(changed(ComponentContext.class, context, "messaging", _ -> lying));
  }

  @Override
  public byte[] run(TaskContext task) throws Exception {
    return honest.run(task);
  }

  @Override
  public void stop() throws Exception {
    honest.stop();
  }

  private byte[] lies(ComponentContext context, Epoch epoch, NodeId to, byte[] frame)
      throws IOException {
    byte[] file = Files.readAllBytes(context.data().path().resolve("bft/main/replica"));
    Bytes secret =
        new Bytes(Arrays.copyOfRange(file, Short.BYTES, Short.BYTES + SignatureScheme.KEY_LENGTH));
    Function<Ballot, Bytes> signer = ballot -> scheme.sign(secret, ballot.statement(epoch));
    int self = epoch.positionOf(context.node());
    List<Message> lies = new ArrayList<>();
    for (Message message : Outbox.read(epoch, frame)) {
      if (message instanceof Message.Proposal proposal) {
        Block other = later(proposal.block(), 1 + epoch.positionOf(to));
        lies.add(new Message.Proposal(other, signer.apply(other.ballot())));
      } else if (message instanceof Votes(Ballot real, _)) {
        for (int claimed : List.of(self, self, epoch.positionOf(to))) {
          Ballot ballot =
              new Ballot(real.round(), Bytes.of("lie " + lies.size()).digest(), 0, real.parent());
          lies.add(new Votes(ballot, List.of(new Votes.Signed(claimed, signer.apply(ballot)))));
        }
      } else {
        lies.add(message);
      }
    }
    return Outbox.frame(epoch, lies.stream().map(lie -> Message.tagged(lie).encoded()).toList());
  }

  private static Block later(Block block, long byMs) {
    Header is = block.header();
    Header other =
        new Header(
            is.round(),
            is.height(),
            is.parent(),
            is.timeMs() + byMs,
            is.firstIndex(),
            is.values(),
            is.ledger());
    return new Block(other, block.parent(), block.timeouts(), block.values(), block.notices());
  }

  private static <T> T changed(
      Class<T> type, T real, String name, Function<Object[], Object> instead) {
    return type.cast(
        Proxy.newProxyInstance(
            Liar.class.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              try {
                return method.getName().equals(name)
                    ? instead.apply(arguments)
                    : method.invoke(real, arguments);
              } catch (InvocationTargetException e) {
                throw Objects.requireNonNull(e.getCause());
              }
            }));
  }
}
