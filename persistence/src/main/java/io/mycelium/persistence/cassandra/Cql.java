package io.mycelium.persistence.cassandra;

import com.datastax.oss.driver.api.core.AllNodesFailedException;
import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.NoNodeAvailableException;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchableStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.DefaultBatchType;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import com.datastax.oss.driver.api.core.servererrors.UnavailableException;
import io.mycelium.distribution.Deadline;
import io.mycelium.persistence.JournalUnavailableException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs statements on one keyspace, which they call {@code mycelium}. It connects on first use,
 * prepares each statement once, and repeats one that a failing replica interrupted. So all
 * statements must be safe to repeat.
 */
public final class Cql implements AutoCloseable {
  private static final int MAX_ATTEMPTS = 6;
  private static final long RETRY_STEP_MS = 50;

  private final CassandraSettings settings;
  private final Duration timeout;
  private final Connection connection;

  /** A statement and its values. */
  public record Query(String text, List<Object> values, boolean serial) {
    /** At {@code LOCAL_QUORUM}. */
    public static Query of(String text, Object... values) {
      return new Query(text, List.of(values), false);
    }

    /** The same read at {@code LOCAL_SERIAL}, which settles unfinished conditional writes. */
    Query settled() {
      return new Query(text, values, true);
    }
  }

  /** The timeout is that of one statement. */
  public Cql(CassandraSettings settings, Duration timeout) {
    this(settings, timeout, () -> Sessions.contactPoints(settings.address()));
  }

  /** The same; {@code resolver} gives the current addresses of the contact points. */
  Cql(CassandraSettings settings, Duration timeout, Supplier<List<InetSocketAddress>> resolver) {
    this(settings, timeout, resolver, settings::password);
  }

  /** The same; {@code password} gives the current password. */
  Cql(
      CassandraSettings settings,
      Duration timeout,
      Supplier<List<InetSocketAddress>> resolver,
      Supplier<String> password) {
    this.connection =
        new Connection(() -> Sessions.open(settings, timeout, resolver.get(), password));
    this.settings = settings;
    this.timeout = timeout;
  }

  CassandraSettings settings() {
    return settings;
  }

  /** Blocks until the first connection is made. */
  CqlSession session() {
    return connection.get().session();
  }

  /** The statement with the name of the keyspace. */
  String qualified(String text) {
    return text.replace(" mycelium.", " \"%s\".".formatted(settings.address().keyspace()));
  }

  /** Runs a statement and waits for all its rows. */
  public List<Row> rows(String text, Object... values) {
    return await(run(Query.of(text, values)));
  }

  /** Runs a statement; the result has all its rows. */
  public CompletableFuture<List<Row>> run(Query query) {
    return run(List.of(query));
  }

  /** Runs statements as one write, which is atomic if they are on one partition. */
  CompletableFuture<List<Row>> run(List<Query> batch) {
    return attempt(batch, 1, Deadline.after(timeout));
  }

  /** Runs conditional statements on one partition; the result is whether they were applied. */
  CompletableFuture<Boolean> applied(List<Query> batch) {
    return run(batch).thenApply(rows -> rows.getFirst().getBoolean("[applied]"));
  }

  /** Waits for a result, and throws its failure unwrapped. */
  static <T> T await(CompletableFuture<T> result) {
    try {
      return result.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Completes when all have, with their results in order. */
  static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> results) {
    return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> results.stream().map(CompletableFuture::join).toList());
  }

  static Throwable unwrapped(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  private CompletableFuture<List<Row>> attempt(List<Query> batch, int attempt, Deadline end) {
    Connection.Open connected = connection.get();
    return all(batch.stream().map(query -> bind(connected, query)).toList())
        .thenCompose(
            bound ->
                connected
                    .session()
                    .executeAsync(
                        bound.size() == 1
                            ? bound.getFirst()
                            : BatchStatement.newInstance(DefaultBatchType.UNLOGGED, bound)))
        .thenCompose(first -> remaining(first, new ArrayList<>()))
        .exceptionallyCompose(
            failure -> {
              Throwable cause = unwrapped(failure);
              if (attempt < MAX_ATTEMPTS && !end.isOver() && mayPass(cause)) {
                Executor later =
                    CompletableFuture.delayedExecutor(
                        attempt * RETRY_STEP_MS, TimeUnit.MILLISECONDS, Runnable::run);
                return CompletableFuture.runAsync(() -> {}, later)
                    .thenCompose(_ -> attempt(batch, attempt + 1, end));
              }
              connection.failed(connected);
              return CompletableFuture.failedFuture(unavailable(cause));
            });
  }

  private static boolean mayPass(Throwable failure) {
    return failure instanceof DriverException && !(failure instanceof QueryValidationException);
  }

  JournalUnavailableException unavailable(Throwable cause) {
    Throwable shown =
        cause instanceof AllNodesFailedException all
            ? all.getAllErrors().values().stream().flatMap(List::stream).findFirst().orElse(cause)
            : cause;
    String why =
        switch (shown) {
          case UnavailableException few ->
              "has too few replicas up: %d of the %d that a quorum needs; start the others"
                  .formatted(few.getAlive(), few.getRequired());
          case NoNodeAvailableException _ -> "does not answer: no Cassandra node is connected";
          default -> "failed: " + shown.getMessage();
        };
    return new JournalUnavailableException("journal at %s %s".formatted(settings, why), cause);
  }

  private CompletableFuture<BatchableStatement<?>> bind(Connection.Open connected, Query query) {
    CompletableFuture<PreparedStatement> statement = connected.prepared().get(query.text());
    if (statement == null || statement.isCompletedExceptionally()) {
      statement = connected.session().prepareAsync(qualified(query.text())).toCompletableFuture();
      connected.prepared().put(query.text(), statement);
    }
    return statement.thenApply(
        ready -> {
          BoundStatement bound = ready.bind(query.values().toArray());
          return query.serial() ? bound.setConsistencyLevel(ConsistencyLevel.LOCAL_SERIAL) : bound;
        });
  }

  private static CompletionStage<List<Row>> remaining(AsyncResultSet page, List<Row> rows) {
    page.currentPage().forEach(rows::add);
    return page.hasMorePages()
        ? page.fetchNextPage().thenCompose(next -> remaining(next, rows))
        : CompletableFuture.completedFuture(rows);
  }

  /** The content of a blob column; empty for none. */
  static byte[] bytes(Row row, String column) {
    ByteBuffer buffer = row.getByteBuffer(column);
    if (buffer == null) {
      return new byte[0];
    }
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  /** The content of a text column; empty for none. */
  static String text(Row row, String column) {
    return Objects.requireNonNullElse(row.getString(column), "");
  }

  @Override
  public void close() {
    connection.close();
  }
}
