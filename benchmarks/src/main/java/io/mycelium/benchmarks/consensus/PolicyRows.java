package io.mycelium.benchmarks.consensus;

import io.mycelium.benchmarks.measure.Contest;
import io.mycelium.benchmarks.measure.Row;
import io.mycelium.cli.startup.RunFailedException;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The policy engine, from the jars of its bundle, on a task that only the last rule matches. */
final class PolicyRows {

  private static final int RULES = 100;
  private static final int CHECKS = 10_000;
  private static final int WARM_UPS = 3;
  private static final double MAX_MICROS = 100;
  private static final String METRIC = "policy check of %d rules".formatted(RULES);

  private static final List<String> CONDITIONS =
      List.of(
          "principal.name == 'team-N' && component.name == 'vm-manager'",
          "component.name == 'shop' && task.operation.startsWith('admin-N.')",
          "principal.role != 'admin' && task.zone in ['dmz-N', 'lab-N', 'edge-N']",
          "tier == 'layer' && publisher == 'key-N'");

  private static final Map<String, String> TASK =
      Map.of(
          "action", "task",
          "principal.name", "ci",
          "principal.role", "operator",
          "component.name", "shop",
          "task.operation", "orders.list",
          "task.zone", "default",
          "tier", "layer",
          "publisher", "key-" + (RULES - 1));

  private PolicyRows() {}

  static List<Row> measure(ConsensusBench.Run run) throws IOException {
    run.progress().printf("policy: %d rounds of %d checks%n", run.rounds(), CHECKS).flush();
    Contest contest = new Contest();
    try (URLClassLoader bundle = new URLClassLoader(jars(run.home()))) {
      Class<?> type = bundle.loadClass("io.mycelium.security.policy.Policy");
      Object policy = type.getMethod("compile", String.class).invoke(null, rules());
      Method check = type.getMethod("check", Map.class);
      contest.add(METRIC, () -> micros(policy, check));
      IntStream.range(0, WARM_UPS).forEach(_ -> contest.warmUp());
      IntStream.range(0, run.rounds()).forEach(_ -> contest.round());
    } catch (ReflectiveOperationException e) {
      throw new RunFailedException("the policy engine can't be loaded: " + e, e);
    }
    return Row.limited(ConsensusBench.BENCH, METRIC, "us", contest.of(METRIC), MAX_MICROS);
  }

  private static double micros(Object policy, Method check) throws ReflectiveOperationException {
    Object denial = Optional.empty();
    long start = System.nanoTime();
    for (int i = 0; i < CHECKS; i++) {
      denial = check.invoke(policy, TASK);
    }
    long nanos = System.nanoTime() - start;
    if (!String.valueOf(denial).contains("rule=r%d, error=]".formatted(RULES - 1))) {
      throw new IllegalStateException("the last rule should have denied the task: " + denial);
    }
    return nanos / 1e3 / CHECKS;
  }

  private static String rules() {
    return IntStream.range(0, RULES)
        .mapToObj(
            n -> ("deny task rN: " + CONDITIONS.get(n % CONDITIONS.size())).replace("N", "" + n))
        .collect(Collectors.joining("\n"));
  }

  private static URL[] jars(Path home) throws IOException {
    List<URL> jars = new ArrayList<>();
    try (Stream<Path> files =
        Files.list(home.resolve("components/security-services/target/bundle/content/lib"))) {
      for (Path jar : files.sorted().toList()) {
        jars.add(jar.toUri().toURL());
      }
    }
    return jars.toArray(URL[]::new);
  }
}
