package io.mycelium.consensus.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import io.mycelium.consensus.api.Coordination;
import io.mycelium.consensus.api.Coordination.Holder;
import io.mycelium.consensus.part.Part;
import io.mycelium.support.Fields;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.apache.ratis.util.MemoizedSupplier;
import org.jspecify.annotations.Nullable;

/** The operations {@code raft.*} and the service {@link Coordination}. */
public final class RaftCoordinator implements Part {
  static final String FOLDER = "raft";

  private static final Duration DEFAULT_TTL = Duration.ofSeconds(30);

  private final ComponentContext context;
  private final Supplier<Roster> roster;
  private final Supplier<GroupClient> client;

  /** Offers the service. Nothing is connected before the first call. */
  public RaftCoordinator(ComponentContext context) {
    this.context = context;
    roster = MemoizedSupplier.valueOf(() -> new Roster(context.keyValue()));
    client = MemoizedSupplier.valueOf(() -> new GroupClient(context, roster.get()));
    var _ =
        context
            .services()
            .offer(Coordination.class, new CoordinationService(client, UUID::randomUUID));
  }

  @Override
  public boolean handles(String operation) {
    return operation.startsWith("raft.");
  }

  @Override
  public AutoCloseable serve(TaskContext resident) throws IOException {
    return new GroupMember(context, resident, roster.get(), client.get()).start();
  }

  @Override
  public String folder() {
    return FOLDER;
  }

  @Override
  public void restore(Path backup) throws IOException {
    try (var files = new MemberFiles(context.data().path().resolve(FOLDER), context.node())) {
      files.restore(backup);
    }
  }

  @Override
  public byte[] run(TaskContext task) throws Exception {
    // All attempts of a task send the same request, so its write takes effect once.
    UUID request =
        UUID.nameUUIDFromBytes(
            String.join(
                    "\n", task.task().value(), task.operation(), new String(task.input(), UTF_8))
                .getBytes(UTF_8));
    Coordination store = new CoordinationService(client, () -> request);
    Fields input = Fields.of(task.input());
    task.progress(0, "waiting for the Raft group");
    return Json.bytes(
        switch (task.operation()) {
          case "raft.get" -> get(store, input.only("key"));
          case "raft.put" -> put(store, input.only("key", "value"));
          case "raft.delete" -> Map.of("deleted", store.delete(input.only("key").text("key")));
          case "raft.cas" -> compareAndSet(store, input.only("key", "expected", "value"));
          case "raft.lock" -> lock(store, input.only("name", "owner", "ttl"), task);
          case "raft.unlock" -> unlock(store, input.only("name", "token"));
          case "raft.elect" -> elect(store, input.only("name", "candidate", "ttl"));
          case "raft.status" -> administration().status();
          case "raft.recover" -> administration().recover(input.only("confirm").flag("confirm"));
          default -> throw Part.unknown(task.operation());
        });
  }

  private GroupAdministration administration() {
    return new GroupAdministration(roster.get(), client.get(), context.executor());
  }

  private static Object get(Coordination store, Fields input) {
    Optional<String> value = store.get(input.text("key"));
    Map<String, @Nullable Object> result = new LinkedHashMap<>();
    result.put("found", value.isPresent());
    result.put("value", value.orElse(null));
    return result;
  }

  private static Object put(Coordination store, Fields input) {
    store.put(input.text("key"), input.text("value"));
    return Map.of("stored", true);
  }

  private static Object compareAndSet(Coordination store, Fields input) {
    Optional<String> expected =
        input.has("expected") ? Optional.of(input.text("expected")) : Optional.empty();
    return Map.of("swapped", store.compareAndSet(input.text("key"), expected, input.text("value")));
  }

  private static Object lock(Coordination store, Fields input, TaskContext task) {
    String owner = input.has("owner") ? input.text("owner") : task.task().value();
    Holder holder = store.lock(input.text("name"), owner, ttl(input));
    Map<String, Object> result = new LinkedHashMap<>();
    result.put("acquired", holder.owner().equals(owner));
    result.put("owner", holder.owner());
    result.put("token", holder.token());
    return result;
  }

  private static Object unlock(Coordination store, Fields input) {
    return Map.of("released", store.unlock(input.text("name"), input.number("token")));
  }

  private static Object elect(Coordination store, Fields input) {
    Optional<Holder> leader =
        input.has("candidate")
            ? Optional.of(store.lock(input.text("name"), input.text("candidate"), ttl(input)))
            : store.holder(input.text("name"));
    Map<String, @Nullable Object> result = new LinkedHashMap<>();
    result.put("leader", leader.map(Holder::owner).orElse(null));
    result.put("term", leader.map(Holder::token).orElse(null));
    return result;
  }

  private static Duration ttl(Fields input) {
    return input.has("ttl") ? Duration.ofSeconds(input.number("ttl")) : DEFAULT_TTL;
  }
}
