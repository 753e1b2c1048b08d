package io.mycelium.node.api.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.audit.views.ReleaseView;
import io.mycelium.audit.views.StatementView;
import io.mycelium.cli.RootCommand;
import io.mycelium.distribution.bundle.BundleWriter;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.release.AppendResult;
import io.mycelium.distribution.release.ReleaseLog;
import io.mycelium.distribution.release.SignedStatement;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.fleet.api.Outcome;
import io.mycelium.fleet.api.ResourceKind;
import io.mycelium.machine.identity.FleetDirectory;
import io.mycelium.node.api.FakeFleet;
import io.mycelium.node.api.http.HttpApi;
import io.mycelium.node.api.http.HttpSettings;
import io.mycelium.node.api.http.Routes;
import io.mycelium.node.api.http.Tokens;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Verbs of several people with keys, and a fleet that has nothing but a release log. */
public abstract class OrdersOfSeveral {
  @TempDir public Path temp;
  final FakeFleet fleet = new FakeFleet();
  final Map<Long, Instant> times = new HashMap<>();
  StringWriter out = new StringWriter();
  StringWriter err = new StringWriter();

  @SuppressWarnings("NullAway.Init")
  private HttpApi api;

  @SuppressWarnings("NullAway.Init")
  public ReleaseLog log;

  Path file = Path.of("");
  Path rootKey = Path.of("");

  @BeforeEach
  void start() throws Exception {
    FleetDirectory directory =
        FleetDirectory.openOrFound(
            temp.resolve("fleet"), InstantSource.system(), new SecureRandom());
    log = ReleaseLog.rootedIn(directory.rootPublicKey());
    rootKey = directory.rootKey();
    file = temp.resolve("statement");
    fleet.has(ResourceKind.KEYS, () -> KeyView.keys(log));
    fleet.has(ResourceKind.STATEMENTS, () -> StatementView.statements(log, times));
    fleet.has(ResourceKind.RELEASES, () -> ReleaseView.releases(log, log, times));
    fleet.statements(this::append);
    api =
        HttpApi.start(
            HttpSettings.loopback(0),
            new Tokens(directory.tokens()::all),
            Routes.over(fleet.api()));
  }

  private Outcome append(byte[] statement) {
    return switch (log.append(new SignedStatement(statement))) {
      case AppendResult.Refused refused ->
          new Outcome.Refused(
              Outcome.Reason.FORBIDDEN, refused.reason() + ": " + refused.message());
      case AppendResult.Appended appended -> {
        times.put(appended.index(), Instant.ofEpochSecond(appended.index()));
        log = appended.log();
        yield Outcome.done("1", Map.of("index", appended.index()));
      }
    };
  }

  @AfterEach
  void stop() {
    api.close();
  }

  int run(Object... arguments) {
    out = new StringWriter();
    err = new StringWriter();
    String[] words = List.of(arguments).stream().map(String::valueOf).toArray(String[]::new);
    CommandLine line = RootCommand.commandLineFor(words);
    line.setOut(new PrintWriter(out, true));
    line.setErr(new PrintWriter(err, true));
    return line.execute(words);
  }

  String done(Object... arguments) {
    assertThat(run(arguments)).as(err.toString()).isZero();
    return out.toString();
  }

  /** A verb that speaks to the fleet. */
  public String onFleet(Object... arguments) {
    return done(with(arguments));
  }

  Object[] with(Object... arguments) {
    List<Object> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--data", temp.resolve("fleet"), "--url", api.address()));
    return all.toArray();
  }

  static Object[] and(Object[] arguments, Object... more) {
    return Stream.concat(Stream.of(arguments), Stream.of(more)).toArray();
  }

  public Path person(String name) {
    done("keys", "generate", temp.resolve(name));
    return temp.resolve(name + ".key");
  }

  void sign(Path key) {
    done("keys", "sign", file, "--key", key, "--yes");
  }

  public Path bundleOf(Path key) throws IOException {
    Path jar =
        Files.write(temp.resolve("empty.jar"), Arrays.copyOf(new byte[] {'P', 'K', 5, 6}, 22));
    Path bundle = temp.resolve("hello.bundle");
    BundleWriter.write(
        Declaration.of(
            new ComponentId("acme.hello"), Version.parse("1.0.0"), "acme.Hello", "acme.hello"),
        Map.of("hello.jar", jar),
        KeyFiles.readPrivate(key),
        bundle);
    return bundle;
  }
}
