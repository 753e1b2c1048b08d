package io.mycelium.consensus.bft;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls to the members of a group, from any node. Answers are verified, not trusted. */
final class MemberCalls {
  private static final Duration STATUS_LIMIT = Duration.ofSeconds(5);
  private static final Duration ORDER_LIMIT = Duration.ofSeconds(30);

  /** How long one member has before the next is asked as well. */
  private static final Duration HEAD_START = Duration.ofSeconds(1);

  private static final String ORDER = "bft-order-1";
  private static final String STATUS = "bft-status-1";

  /** A member's status, or why there is none. */
  record Answer(NodeId node, @Nullable ReplicaStatus status, String problem) {}

  private record Order(String group, Value value) {}

  private final ComponentContext context;
  private final LocalMember local;

  MemberCalls(ComponentContext context, LocalMember local) {
    this.context = context;
    this.local = local;
  }

  /** Asks one member after the other to order a value, and returns the first valid certificate. */
  Certificate order(GroupStore store, Epoch epoch, Value value) throws InterruptedException {
    List<NodeId> members = new ArrayList<>(epoch.members().stream().map(Member::node).toList());
    Collections.rotate(members, value.request().array()[0]);
    List<String> failures = new CopyOnWriteArrayList<>();
    Semaphore failed = new Semaphore(0);
    List<Callable<Certificate>> attempts = new ArrayList<>();
    for (NodeId member : members) {
      long delayMs = attempts.size() * HEAD_START.toMillis();
      attempts.add(
          () -> {
            var _ = failed.tryAcquire(delayMs, TimeUnit.MILLISECONDS);
            try {
              return orderAt(member, store, epoch, value);
            } catch (IOException | RuntimeException e) {
              failures.add("member %s: %s".formatted(member.shortForm(), e.getMessage()));
              failed.release();
              throw e;
            }
          });
    }
    try {
      return context.executor().invokeAny(attempts, ORDER_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException _) {
      String silent =
          "%d did not answer within %d s"
              .formatted(members.size() - failures.size(), ORDER_LIMIT.toSeconds());
      throw new IllegalStateException(
          "no BFT member returned a certificate: "
              + Stream.concat(
                      failures.stream()
                          .sorted(Comparator.comparing(each -> !each.contains("no quorum"))),
                      Stream.of(silent).filter(_ -> failures.size() < members.size()))
                  .collect(Collectors.joining("; ")));
    }
  }

  private Certificate orderAt(NodeId member, GroupStore store, Epoch asked, Value value)
      throws IOException, InterruptedException {
    Bytes request = new Encoder().text(store.group()).add(value).toBytes();
    Receipt receipt = Decoder.decode(call(member, ORDER, request, ORDER_LIMIT), Receipt::read);
    Certificate certificate = new Certificate(store.group(), receipt, value);
    InvalidDataException.require(
        receipt.epoch() >= asked.number(), "it answers from an ended epoch");
    var _ = store.verify(certificate);
    return certificate;
  }

  /** Asks all members at once. */
  List<Answer> statuses(Epoch epoch) throws InterruptedException {
    List<Callable<ReplicaStatus>> calls = new ArrayList<>();
    epoch.members().forEach(member -> calls.add(() -> statusOf(member.node(), epoch)));
    List<Answer> answers = new ArrayList<>();
    for (Future<ReplicaStatus> call :
        context.executor().invokeAll(calls, STATUS_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
      NodeId node = epoch.node(answers.size());
      answers.add(
          switch (call.state()) {
            case SUCCESS -> new Answer(node, call.resultNow(), "");
            case FAILED -> new Answer(node, null, String.valueOf(call.exceptionNow().getMessage()));
            case CANCELLED, RUNNING ->
                new Answer(node, null, "no answer within %d s".formatted(STATUS_LIMIT.toSeconds()));
          });
    }
    return answers;
  }

  private ReplicaStatus statusOf(NodeId member, Epoch epoch)
      throws IOException, InterruptedException {
    byte[] answer = call(member, STATUS, Bytes.of(epoch.group()), STATUS_LIMIT);
    ReplicaStatus status = Decoder.decode(answer, ReplicaStatus::read);
    if (status.epoch() != epoch.number()) {
      throw new IOException("it is in epoch " + status.epoch());
    }
    status.committed().verify(epoch);
    return status;
  }

  private byte[] call(NodeId member, String name, Bytes request, Duration limit)
      throws IOException, InterruptedException {
    Bytes reply;
    if (member.equals(context.node())) {
      reply = answer(name, request);
    } else {
      try (ByteChannel stream = context.messaging().open(member, name, limit)) {
        write(stream, request);
        reply = read(stream);
      } catch (IOException e) {
        throw new IOException("%s (%s)".formatted(whySilent(member), e.getMessage()), e);
      }
    }
    Map.Entry<Boolean, Bytes> result =
        Decoder.decode(reply.array(), in -> Map.entry(in.flag(), in.sized()));
    if (!result.getKey()) {
      throw new IOException("%.300s".formatted(result.getValue().text()));
    }
    return result.getValue().array();
  }

  private String whySilent(NodeId member) {
    return context.members().all().stream()
        .filter(node -> node.node().equals(member) && node.reachable())
        .findAny()
        .map(
            node ->
                MemberChoice.isSclerotium(node)
                    ? "its node is up; " + LocalMember.SEE_RESIDENT
                    : "its node is no sclerotium; promote it again")
        .orElse("its node is down or unreachable");
  }

  /** Answers one call of another node. */
  void serve(String name, ByteChannel stream) {
    try {
      write(stream, answer(name, read(stream)));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      // A caller hangs up as soon as another member has answered.
      context.log().debug("BFT: a call has ended early: " + e.getMessage());
    }
  }

  private Bytes answer(String name, Bytes request) throws InterruptedException {
    try {
      Optional<? extends Encodable> result =
          switch (name) {
            case STATUS -> local.runner(request.text()).map(ReplicaRunner::status);
            case ORDER -> {
              Order order =
                  Decoder.decode(request.array(), in -> new Order(in.text(), Value.read(in)));
              yield local.order(order.group(), order.value());
            }
            default -> throw new InvalidDataException("its version does not know this call");
          };
      if (result.isEmpty()) {
        throw new IllegalStateException(local.whyAbsent());
      }
      return new Encoder().flag(true).sized(result.get().encoded()).toBytes();
    } catch (IllegalStateException | InvalidDataException e) {
      return new Encoder().flag(false).text(String.valueOf(e.getMessage())).toBytes();
    }
  }

  private static void write(ByteChannel stream, Bytes bytes) throws IOException {
    ByteBuffer buffer = ByteBuffer.wrap(new Encoder().sized(bytes).toBytes().array());
    while (buffer.hasRemaining()) {
      stream.write(buffer);
    }
  }

  private static Bytes read(ByteChannel stream) throws IOException {
    return new Bytes(fill(stream, fill(stream, Short.BYTES).getShort(0) & 0xffff).array());
  }

  private static ByteBuffer fill(ByteChannel stream, int length) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(length);
    while (buffer.hasRemaining()) {
      if (stream.read(buffer) < 0) {
        throw new IOException("the other node has closed the stream");
      }
    }
    return buffer;
  }
}
