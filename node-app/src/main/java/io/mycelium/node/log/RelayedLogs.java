package io.mycelium.node.log;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.api.NodeId;
import io.mycelium.api.TaskId;
import io.mycelium.distribution.download.Progress;
import io.mycelium.distribution.file.FileStore;
import io.mycelium.distribution.file.FileStoreException;
import io.mycelium.distribution.file.StoredFile;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Records;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.api.UnavailableException;
import io.mycelium.runtime.lifecycle.LeaseHolder;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the logs of other nodes through the relay of API requests, and serves this node's. */
public record RelayedLogs(LogFolder folder, FileStore files, Relay relay, InstantSource clock)
    implements LogSources {
  /** The relayed route; it is no part of the HTTP API. */
  public static final String ROUTE = "GET attempt-log";

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);
  private static final Logger LOG = LoggerFactory.getLogger(RelayedLogs.class);
  private static final int FOUND = 200;
  private static final int ABSENT = 204;
  private static final int FAILED = 500;

  /** Sends requests to other nodes. */
  public interface Relay {
    /** For a worker, which only serves its own logs. */
    Relay NONE =
        new Relay() {
          @Override
          public Set<NodeId> reachable() {
            return Set.of();
          }

          @Override
          public Optional<RelayEndpoint.Answer> call(
              NodeId node, RelayEndpoint.Request request, Duration limit) {
            return Optional.empty();
          }
        };

    /** The nodes that can be asked. */
    Set<NodeId> reachable();

    /**
     * A node's answer; empty if none came within the limit. A member that has only just started is
     * awaited first. Blocks.
     */
    Optional<RelayEndpoint.Answer> call(NodeId node, RelayEndpoint.Request request, Duration limit);

    /** The same with enough time for any request. */
    default Optional<RelayEndpoint.Answer> call(NodeId node, RelayEndpoint.Request request) {
      return call(node, request, Duration.ofSeconds(25));
    }
  }

  @Override
  public Answer ask(NodeId node, LeaseHolder attempt, long sizeBytes, LogReader.Filter filter) {
    if (!reachable().contains(node)) {
      return new Answer.Silent();
    }
    RelayEndpoint.Request request =
        new RelayEndpoint.Request(
            ROUTE,
            Map.of("task", attempt.task().value(), "attempt", Long.toString(attempt.attempt())),
            Map.of("size", Long.toString(sizeBytes), "filter", Json.write(filter)),
            "",
            Role.VIEWER.name());
    return relay
        .call(node, request, ANSWER_LIMIT)
        .<Answer>map(
            answer ->
                switch (answer.status()) {
                  case FOUND -> new Answer.Found(parse(answer.json(), LogReader.Page.class));
                  case ABSENT -> new Answer.Absent();
                  default -> new Answer.Silent();
                })
        .orElseGet(Answer.Silent::new);
  }

  /** Answers a request of {@link #ask}. Blocks. */
  public RelayEndpoint.Answer serve(RelayEndpoint.Request request) {
    try {
      LeaseHolder attempt =
          new LeaseHolder(
              new TaskId(request.path().getOrDefault("task", "")),
              Long.parseLong(request.path().getOrDefault("attempt", "")));
      return folder
          .read(
              attempt,
              Long.parseLong(request.query().getOrDefault("size", "")),
              parse(request.query().getOrDefault("filter", ""), LogReader.Filter.class))
          .map(page -> new RelayEndpoint.Answer(FOUND, Json.write(page)))
          .orElseGet(() -> new RelayEndpoint.Answer(ABSENT, "{}"));
    } catch (IllegalArgumentException | UncheckedIOException e) {
      LOG.warn("a log could not be read: {}", e.toString());
      return new RelayEndpoint.Answer(FAILED, "{}");
    }
  }

  private static <T> T parse(String json, Class<T> type) {
    return Records.read(
        Json.readObject(json.getBytes(StandardCharsets.UTF_8), "a relayed message"), type);
  }

  @Override
  public Answer readCopy(StoredFile log, LogReader.Filter filter) {
    try {
      return new Answer.Found(LogReader.read(List.of(files.fetch(log, Progress.NONE)), filter));
    } catch (FileStoreException e) {
      return switch (e.reason()) {
        case ABSENT -> new Answer.Absent();
        case UNAVAILABLE -> new Answer.Silent();
        case NO_ROOM, INVALID, IO ->
            throw new UnavailableException("the copy of a log can't be read: " + e.getMessage(), e);
      };
    }
  }

  @Override
  public Set<NodeId> reachable() {
    return relay.reachable();
  }

  @Override
  public boolean isExpired(Instant ended) {
    return ended.plus(folder.retention()).isBefore(clock.instant());
  }
}
