package io.mycelium.node.dashboard;

import io.mycelium.actors.relay.RelayEndpoint;
import io.mycelium.audit.saved.Lender;
import io.mycelium.machine.settings.NodeFolders;
import io.mycelium.node.wiring.Sclerotia;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lends this member's saved views to the others, and reaches theirs.
 *
 * @param basis equal on two members if each can use the other's files
 * @param saves false while this member fails to save its views
 */
public record SharedViews(NodeFolders folders, Supplier<String> basis, BooleanSupplier saves) {
  /** The route between nodes. */
  public static final String ROUTE = "GET saved-views";

  private static final int FOUND = 200;
  private static final int MISSING = 404;
  private static final int MAX_PART_BYTES = 512 << 10;
  private static final int SHORT_BYTES = 1 << 10;
  private static final Duration PART_LIMIT = Duration.ofSeconds(15);
  private static final Duration PASSED_OVER = Duration.ofSeconds(30);

  /** Sends a query to {@link #ROUTE} of one member; empty without an answer in time. */
  @FunctionalInterface
  interface Member {
    Optional<RelayEndpoint.Answer> ask(Map<String, String> query, Duration limit);
  }

  /** Answers another member: with a part of a file, the names of the points, or the basis. */
  public RelayEndpoint.Answer serve(RelayEndpoint.Request request) {
    Map<String, String> query = request.query();
    try {
      return new RelayEndpoint.Answer(
          FOUND,
          switch (query.getOrDefault("ask", "")) {
            case "part" -> part(query);
            case "points" -> points();
            default -> saves.getAsBoolean() ? basis.get() : "";
          });
    } catch (IOException e) {
      return new RelayEndpoint.Answer(MISSING, "");
    }
  }

  private String part(Map<String, String> query) throws IOException {
    Path file = folders.root().resolve(query.getOrDefault("file", "")).normalize();
    if (Stream.of(folders.taskList(), folders.timeline(), folders.fileIndex())
            .map(Path::normalize)
            .noneMatch(file::equals)
        && !folders.replayPoints().normalize().equals(file.getParent())) {
      throw new IOException(file + " is no saved view");
    }
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(Long.parseLong(query.getOrDefault("offset", "0")));
      int length = Math.min(MAX_PART_BYTES, Integer.parseInt(query.getOrDefault("length", "0")));
      return Base64.getEncoder().encodeToString(in.readNBytes(length));
    }
  }

  private String points() throws IOException {
    try (Stream<Path> files = Files.list(folders.replayPoints())) {
      return files.map(file -> file.getFileName().toString()).collect(Collectors.joining("\n"));
    }
  }

  /**
   * Whether this member must save its views itself, since each sclerotium has said that its own are
   * of no use here, or not saved. Silence says nothing: busy sclerotia must not make all members
   * read the log.
   */
  boolean lacksLender(List<Member> sclerotia) {
    RelayEndpoint.Answer same = new RelayEndpoint.Answer(FOUND, basis.get());
    return !sclerotia.isEmpty()
        && sclerotia.stream()
            .allMatch(
                other ->
                    other
                        .ask(Map.of("ask", "basis"), Sclerotia.PROMPTLY)
                        .filter(answer -> !answer.equals(same))
                        .isPresent());
  }

  /** The files of another member, which is not asked for a while after it was silent. */
  Lender of(Member other, InstantSource clock) {
    return new Lender() {
      private volatile Instant silentAt = Instant.MIN;

      @Override
      public byte[] read(Path file, long offset, int length) {
        Map<String, String> query =
            Map.of(
                "ask", "part",
                "file", folders.root().relativize(file).toString(),
                "offset", Long.toString(offset),
                "length", Integer.toString(length));
        Duration limit = length <= SHORT_BYTES ? Sclerotia.PROMPTLY : PART_LIMIT;
        return Base64.getDecoder().decode(text(query, limit));
      }

      @Override
      public List<String> names(Path folder) {
        return text(Map.of("ask", "points"), Sclerotia.PROMPTLY).lines().toList();
      }

      private String text(Map<String, String> query, Duration limit) {
        if (Duration.between(silentAt, clock.instant()).abs().compareTo(PASSED_OVER) < 0) {
          return "";
        }
        Optional<RelayEndpoint.Answer> answer = other.ask(query, limit);
        if (answer.isEmpty()) {
          silentAt = clock.instant();
        }
        return answer.filter(it -> it.status() == FOUND).map(RelayEndpoint.Answer::json).orElse("");
      }
    };
  }
}
