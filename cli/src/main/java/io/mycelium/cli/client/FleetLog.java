package io.mycelium.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.release.SummaryReader;
import io.mycelium.distribution.store.StatementStore;
import io.mycelium.distribution.trust.PublicKeySet;
import io.mycelium.distribution.trust.VerificationException;
import io.mycelium.fleet.api.Json;
import io.mycelium.fleet.api.Report;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.operator.UndecidedException;
import io.mycelium.fleet.routes.Call;
import io.mycelium.fleet.routes.ResourcesApi;
import io.mycelium.fleet.routes.ResourcesApi.StatementFacts;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Reads the release log from a node, and verifies it from the fleet's first root key. */
public final class FleetLog {

  private final ApiClient client;
  private final ReleaseLog empty;
  private final StatementStore store = StatementStore.temporary();
  private final Consumer<String> status;

  /**
   * @param status receives progress messages
   */
  public FleetLog(ApiClient client, PublicKeySet first, Consumer<String> status) {
    this.client = client;
    this.empty = ReleaseLog.rootedIn(first);
    this.status = status;
  }

  /** The whole log, with every signature verified. */
  public ReleaseLog verified() {
    return rest(empty);
  }

  /** The whole log. Statements that a summary covers are fetched only when they are used. */
  public ReleaseLog summarized() {
    long summary = page(after(ReleaseLog.MAX_STATEMENTS)).at("/facts/summary").asLong();
    if (summary <= SummaryReader.MIN_GAIN) {
      return verified();
    }
    SummaryReader.Source source =
        new SummaryReader.Source() {
          @Override
          public List<byte[]> statements(long from) {
            return bytes(page(after(from - 1)));
          }

          @Override
          public byte[] outlines(long from) {
            status.accept("reading the summary: %d of %d statements".formatted(from, summary));
            List<byte[]> page = bytes(page(after(from - 1).query("outlines", true)));
            return page.isEmpty() ? new byte[0] : page.getFirst();
          }
        };
    store.fetchFrom(source::statements);
    ReleaseLog log = empty;
    try {
      log = SummaryReader.read(empty, summary, source, store);
    } catch (VerificationException e) {
      status.accept(e.getMessage() + "; reading the whole release log");
    }
    return rest(log);
  }

  /** A log that answers only for some subjects of {@link LogExcerpt}, and has no valid head. */
  public ReleaseLog about(List<String> subjects) {
    ReleaseLog log = empty;
    try {
      while (true) {
        JsonNode items =
            Answers.items(page(after(log.lastIndex()).query("about", String.join(",", subjects))));
        if (items.isEmpty()) {
          return log;
        }
        for (JsonNode item : items) {
          log = log.excerpted(item.path("name").asLong(), new SignedStatement(bytesOf(item)));
        }
      }
    } catch (VerificationException e) {
      // The excerpt may have changed between its pages, or lack a signer of other components.
      return summarized();
    }
  }

  private ReleaseLog rest(ReleaseLog known) {
    ReleaseLog log = known;
    while (true) {
      JsonNode page = page(after(log.lastIndex()));
      List<byte[]> statements = bytes(page);
      if (statements.isEmpty()) {
        return log;
      }
      for (byte[] statement : statements) {
        log = log.replayed(new SignedStatement(statement), store);
      }
      long last = Math.max(log.lastIndex(), page.at("/facts/last-index").asLong());
      status.accept("verifying the release log: %d of %d".formatted(log.lastIndex(), last));
    }
  }

  private static Call<Void, Report> after(long index) {
    return ResourcesApi.LIST_STATEMENTS.at().query("after", index);
  }

  private JsonNode page(Call<Void, Report> call) {
    return client.json(call);
  }

  private static List<byte[]> bytes(JsonNode page) {
    return Answers.items(page).valueStream().map(FleetLog::bytesOf).toList();
  }

  private static byte[] bytesOf(JsonNode item) {
    Object statement = Answers.facts(item, StatementFacts.class).statement();
    try {
      if (statement instanceof String base64) {
        return TextNode.valueOf(base64).binaryValue();
      }
      JsonNode other = Json.MAPPER.valueToTree(statement);
      throw new IOException("a statement has the JSON type %s".formatted(other.getNodeType()));
    } catch (IOException e) {
      throw new UndecidedException("the node did not answer with statements: " + e, e);
    }
  }
}
