package io.mycelium.benchmarks.scale;

import com.datastax.oss.driver.api.core.config.DriverExecutionProfile;
import com.datastax.oss.driver.api.core.context.DriverContext;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.session.Request;
import com.datastax.oss.driver.api.core.tracker.RequestTracker;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Counts the statements that this JVM sends to Cassandra, by their text. A batch is one. */
public final class CqlCounter implements RequestTracker {
  /** The system property that names this class to the driver. */
  static final String PROPERTY = "datastax-java-driver.advanced.request-tracker.classes.0";

  static final Map<String, Long> SENT = new ConcurrentHashMap<>();

  /** Called by the driver. */
  public CqlCounter(DriverContext context) {}

  @Override
  public void onSuccess(
      Request request, long nanos, DriverExecutionProfile profile, Node node, String prefix) {
    SENT.merge(text(request), 1L, Long::sum);
  }

  @Override
  public void onError(
      Request request,
      Throwable error,
      long nanos,
      DriverExecutionProfile profile,
      @Nullable Node node,
      String prefix) {
    SENT.merge(text(request), 1L, Long::sum);
  }

  private static String text(Request request) {
    return switch (request) {
      case BoundStatement bound -> bound.getPreparedStatement().getQuery();
      case BatchStatement batch -> text(batch.iterator().next());
      default -> "not prepared";
    };
  }

  @Override
  public void close() {}
}
