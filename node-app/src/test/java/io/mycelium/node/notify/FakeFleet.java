package io.mycelium.node.notify;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.actors.keyvalue.KeyValueEvent;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Problem;
import io.mycelium.fleet.api.ProblemCode;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.NotifyApi.WebhookBody;
import io.mycelium.node.context.MemoryStore;
import io.mycelium.node.outage.OutageRecord;
import io.mycelium.node.outage.WriteProbe;
import io.mycelium.node.secret.ActiveKey;
import io.mycelium.node.secret.FleetSecrets;
import io.mycelium.node.secret.SecretKeys;
import io.mycelium.persistence.MemoryRecords;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** The stores, the clock and the receiver of a fleet whose members a test starts. */
public final class FakeFleet {
  static final Principal ADMIN = new Principal("ada", Role.ADMIN);
  static final String URL = "https://chat.invalid/hooks/s3cret";

  final MemoryStore hooks = new MemoryStore();
  final List<Problem> problems = new ArrayList<>();
  final List<Notice> ends = new ArrayList<>();
  final List<JsonNode> taken = new CopyOnWriteArrayList<>();
  final List<String> attempts = new CopyOnWriteArrayList<>();
  final FleetSecrets secrets;
  boolean complete = true;
  boolean receiverIsUp = true;
  final MemoryRecords records = new MemoryRecords();

  /** The webhooks in {@link #hooks}. */
  public final Webhooks webhooks;

  private final MemoryStore batches = new MemoryStore();
  private final List<KeyValueEvent.Put> written = new ArrayList<>();
  private final NoticeLog log =
      new NoticeLog(() -> batches, version -> written.stream().skip(version));
  private Duration uptime = Duration.ZERO;
  private final WriteProbe probe =
      new WriteProbe(
          new WriteProbe.Ports(
              () -> {},
              new OutageRecord(records),
              () -> {},
              () -> Instant.EPOCH.plus(uptime),
              () -> uptime.toNanos()));

  /** A fleet whose keys are in a folder. */
  public FakeFleet(Path folder) {
    MemoryStore none = new MemoryStore();
    MemoryStore active = new MemoryStore();
    SecureRandom random = new SecureRandom();
    batches.onPut(
        entry -> written.add(new KeyValueEvent.Put(entry.key(), entry.value(), entry.version())));
    secrets =
        new FleetSecrets(
            _ -> none,
            new ActiveKey(_ -> active),
            new SecretKeys(folder.resolve("keys"), _ -> Stream.empty(), _ -> {}),
            random,
            () -> {});
    webhooks =
        new Webhooks(
            _ -> hooks, secrets, random, new Webhooks.Fleet(() -> {}, log::last, ends::size));
  }

  static Problem down(int worker) {
    return ProblemCode.NODE_DOWN.of("node/w" + worker, Instant.EPOCH, "it is lost", "start it");
  }

  Webhook add(String name, String format) {
    return webhooks.add(new WebhookBody(name, URL, format, null, false, null), ADMIN);
  }

  /** A member that knows only what is stored. */
  Notifier member() {
    return new Notifier(
        log,
        new Sender(webhooks, this::receive, "fleet", () -> Instant.EPOCH.plus(uptime)),
        new Notifier.Sources(
            () -> true,
            () -> new Notifier.Listed(problems, complete),
            index ->
                new Notifier.Ended(
                    List.copyOf(ends.subList((int) index, ends.size())), ends.size()),
            () -> uptime,
            new Notifier.Journal(probe::isConfirmed, new OutageRecord(records))));
  }

  private Optional<String> receive(URI url, Map<String, String> headers, String body) {
    attempts.add(headers.get("webhook-id"));
    if (!receiverIsUp) {
      return Optional.of("it is down");
    }
    taken.add(Json.literal(body));
    return Optional.empty();
  }

  /** Runs a round every ten seconds. */
  void run(int seconds, Notifier... members) {
    for (int passed = 0; passed < seconds; passed += 10) {
      uptime = uptime.plusSeconds(10);
      probe.run();
      Stream.of(members).forEach(Notifier::round);
    }
  }

  /** The types of the events that a webhook has taken. */
  List<String> types(String webhook) {
    return taken.stream()
        .filter(message -> message.path("webhook").asText().equals(webhook))
        .flatMap(message -> message.path("events").findValuesAsText("type").stream())
        .toList();
  }
}
