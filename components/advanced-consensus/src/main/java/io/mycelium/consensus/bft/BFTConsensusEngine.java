package io.mycelium.consensus.bft;

import io.mycelium.api.ComponentContext;
import io.mycelium.api.Registration;
import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import io.mycelium.consensus.part.Part;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The operations {@code bft.*} and {@code trust.scores}; they work on members and other nodes. */
public final class BFTConsensusEngine implements Part {
  static final String FOLDER = "bft";

  private static final Set<String> OPERATIONS =
      Set.of("bft.submit", "bft.verify", "bft.status", "trust.scores");

  /** How long an operation waits for the group to form. */
  private static final Duration FORMING_LIMIT = Duration.ofSeconds(20);

  private static final Duration LOOK_AGAIN_AFTER = Duration.ofMillis(500);

  private final ComponentContext context;
  private final SignatureScheme scheme = new Ed25519Scheme();
  private final Map<String, GroupStore> groups = new ConcurrentHashMap<>();
  private final LocalMember local;
  private final MemberCalls calls;
  private List<Registration> handlers = List.of();

  /** An engine whose member runs only while {@link #serve} is open. */
  public BFTConsensusEngine(ComponentContext context) {
    this.context = context;
    this.local = new LocalMember(context, this::configured, this::stopListening);
    this.calls = new MemberCalls(context, local);
  }

  @Override
  public boolean handles(String operation) {
    return OPERATIONS.contains(operation);
  }

  @Override
  public byte[] run(TaskContext task) throws InterruptedException {
    Map<String, @Nullable Object> input = Json.object(task.input());
    return Json.bytes(
        switch (task.operation()) {
          case "bft.submit" -> submit(task, text(input, "value"));
          case "bft.verify" ->
              verify(
                  input.containsKey("group") ? group(text(input, "group")) : configured(),
                  text(input, "certificate"));
          case "bft.status" -> status(task);
          default -> scores(task);
        });
  }

  @Override
  public synchronized AutoCloseable serve(TaskContext resident) {
    // Not earlier: a newer version that only runs operations would take over the connections.
    if (handlers.isEmpty()) {
      handlers =
          List.of(
              context.messaging().onMessage(local::receive),
              context.messaging().onStream((_, name, stream) -> calls.serve(name, stream)));
    }
    local.serving(true);
    return () -> local.serving(false);
  }

  @Override
  public String folder() {
    return FOLDER;
  }

  @Override
  public void restore(Path backup) throws IOException {
    for (Path group : ReplicaFile.list(backup)) {
      ReplicaFile.restore(
          group, context.data().path().resolve(FOLDER).resolve(backup.relativize(group)));
    }
  }

  /** Ends the connections of the other members, so that they connect to the next version. */
  private synchronized void stopListening() {
    if (!local.isServing()) {
      handlers.forEach(Registration::close);
      handlers = List.of();
    }
  }

  @Override
  public void stop() {
    local.close();
  }

  private Map<String, Object> submit(TaskContext task, String text) throws InterruptedException {
    Bytes content = Bytes.of(text);
    if (content.length() > Value.MAX_BYTES) {
      throw new IllegalArgumentException(
          "the value has %d bytes, the limit is %d; submit a digest of it instead"
              .formatted(content.length(), Value.MAX_BYTES));
    }
    GroupStore store = configured();
    // A later attempt of the task repeats the request, and gets the same position.
    Certificate certificate =
        order(task, store, new Value(Bytes.of(task.task().value()).digest(), content));
    Map<String, Object> result =
        Results.certified(certificate, store.epoch(certificate.receipt().epoch()).orElseThrow());
    result.put("certificate", certificate.toText());
    return result;
  }

  private Certificate order(TaskContext task, GroupStore store, Value value)
      throws InterruptedException {
    Optional<Receipt> receipt = local.order(store.group(), value);
    return receipt.isPresent()
        ? new Certificate(store.group(), receipt.get(), value)
        : calls.order(store, awaitGroup(task, store), value);
  }

  private static Map<String, Object> verify(GroupStore store, String text) {
    try {
      Certificate certificate = Certificate.parse(text);
      if (!certificate.group().equals(store.group())) {
        throw new InvalidDataException(
            "it is from the group '%.40s', not '%s'; name a former group with group=NAME"
                .formatted(certificate.group(), store.group()));
      }
      Epoch epoch = store.verify(certificate);
      Map<String, Object> result = new LinkedHashMap<>(Map.of("valid", true));
      result.put("value", certificate.value().content().text());
      result.putAll(Results.certified(certificate, epoch));
      return result;
    } catch (InvalidDataException e) {
      throw new IllegalArgumentException("the certificate is not valid: " + e.getMessage(), e);
    }
  }

  private Map<String, Object> status(TaskContext task) throws InterruptedException {
    Epoch epoch = awaitGroup(task, configured());
    return Results.status(epoch, calls.statuses(epoch));
  }

  private Map<String, Object> scores(TaskContext task) throws InterruptedException {
    Epoch epoch = awaitGroup(task, configured());
    Ledger ledger =
        Results.newest(calls.statuses(epoch))
            .orElseThrow(
                () -> new IllegalStateException("no BFT member answers; bft.status shows why"));
    return Results.scores(epoch, ledger);
  }

  private static Epoch awaitGroup(TaskContext task, GroupStore store) throws InterruptedException {
    long deadline = System.nanoTime() + FORMING_LIMIT.toNanos();
    Optional<Epoch> latest = store.latest();
    while (latest.isEmpty() && System.nanoTime() - deadline < 0) {
      task.progress(0, "waiting for the BFT group to form");
      if (task.awaitCancelled(LOOK_AGAIN_AFTER)) {
        throw new InterruptedException("the task was cancelled");
      }
      latest = store.latest();
    }
    return latest.orElseThrow(
        () ->
            new IllegalStateException(
                ("the BFT group '%s' has not formed within %d s; the sclerotia must run the"
                        + " operation 'serve' as a resident, see 'mycelium get residents'")
                    .formatted(store.group(), FORMING_LIMIT.toSeconds())));
  }

  private GroupStore configured() {
    return group(context.configuration().text("bft.group", "main"));
  }

  private GroupStore group(String name) {
    return groups.computeIfAbsent(name, _ -> new GroupStore(context, name, scheme));
  }

  private static String text(Map<String, @Nullable Object> input, String field) {
    if (input.get(field) instanceof String text) {
      return text;
    }
    throw new IllegalArgumentException(
        "the input needs the field '%s' as text, for example %s=...".formatted(field, field));
  }
}
