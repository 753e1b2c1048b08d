package io.mycelium.node.erasure;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.audit.erasure.Erasure;
import io.mycelium.distribution.Digest;
import io.mycelium.distribution.file.FileFolder;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.fleet.api.Json;
import io.mycelium.node.attempt.AttemptStore;
import io.mycelium.node.log.LogFolder;
import io.mycelium.node.log.RelayedLogs;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes what an erased task has left on one node. Safe to repeat; blocks. */
public record LocalErasure(FileFolder files, LogFolder logs, Path attempts) {
  /** The relayed route by which a node is told; it is no part of the HTTP API. */
  public static final String ROUTE = "POST erasure";

  private static final Logger LOG = LoggerFactory.getLogger(LocalErasure.class);

  /** The parameter that marks an entry of the log, as opposed to the order of a running erasure. */
  private static final String LATE = "late";

  static final int DONE = 200;
  private static final int FAILED = 503;

  /** Returns the further files of the task that the fleet may have, and that no event may name. */
  public List<Digest> apply(Erasure erasure) {
    return apply(
        erasure, erasure.files().stream().filter(file -> !isNewer(file, erasure)).toList());
  }

  /**
   * The same for an entry of the log. The node may have handed a file over since, which its own
   * clock can't tell, so it names each such file until a running erasure orders its deletion.
   */
  public List<Digest> applyLate(Erasure entry) {
    return apply(entry, List.of());
  }

  private List<Digest> apply(Erasure erasure, List<Digest> covered) {
    List<Digest> further = new ArrayList<>();
    for (TaskId task : erasure.tasks()) {
      for (long number = 1; number <= erasure.attempts(); number++) {
        LeaseHolder attempt = new LeaseHolder(task, number);
        AttemptStore.erase(attempts, attempt);
        logs.erase(attempt);
        further.addAll(logs.digests().remove(attempt, covered));
      }
    }
    erasure.files().forEach(file -> files.erase(file, erasure.untilMs()));
    return further;
  }

  /**
   * Whether this node has stored the file again since the erasure, as when it hands over the output
   * of a killed attempt at its start. The erasure does not cover the copies that it has sent then.
   */
  private boolean isNewer(Digest file, Erasure erasure) {
    return files.find(file).filter(copy -> copy.keptAtMs() > erasure.untilMs()).isPresent();
  }

  /** Runs the request of a member. */
  public RelayEndpoint.Answer serve(RelayEndpoint.Request request) {
    if (request.query().containsKey(ClaimSurvey.FILES)) {
      return new RelayEndpoint.Answer(DONE, ClaimSurvey.answer(files.claims(), request.query()));
    }
    try {
      Erasure erasure = Erasure.parse(request.query().getOrDefault(Erasure.KEY, ""));
      List<Digest> further =
          request.query().containsKey(LATE) ? applyLate(erasure) : apply(erasure);
      return new RelayEndpoint.Answer(DONE, Json.write(further.stream().map(Digest::hex).toList()));
    } catch (FileStoreException | UncheckedIOException e) {
      LOG.warn("the files of an erased task are not deleted yet: {}", e.getMessage());
      return new RelayEndpoint.Answer(FAILED, "");
    }
  }

  /** Has a node apply an erasure; returns the result of {@link #apply}, or nothing if it failed. */
  static Optional<List<Digest>> on(NodeId node, Erasure erasure, RelayedLogs.Relay relay) {
    return send(node, Map.of(Erasure.KEY, erasure.json()), relay);
  }

  /** The same for {@link #applyLate}. */
  static Optional<List<Digest>> lateOn(NodeId node, Erasure entry, RelayedLogs.Relay relay) {
    return send(node, Map.of(Erasure.KEY, entry.json(), LATE, "true"), relay);
  }

  private static Optional<List<Digest>> send(
      NodeId node, Map<String, String> query, RelayedLogs.Relay relay) {
    if (!relay.reachable().contains(node)) {
      return Optional.empty();
    }
    return relay
        .call(node, new RelayEndpoint.Request(ROUTE, Map.of(), query, "", ""))
        .filter(answer -> answer.status() == DONE)
        .map(
            answer ->
                Json.literal(answer.json())
                    .valueStream()
                    .map(hex -> new Digest(hex.asText()))
                    .toList());
  }
}
