package io.mycelium.security.policy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.Audit;
import io.mycelium.security.request.Digests;
import io.mycelium.security.request.RefusedException;
import io.mycelium.support.Fields;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Answers the core's questions about its policy, and tries rules against past tasks. */
public final class SecurityPolicyEngine {

  private static final int DEFAULT_TASKS = 1_000;
  private static final int MAX_TASKS = 10_000;
  private static final int MAX_SHOWN = 50;

  private final Function<String, Audit.TaskPage> pastTasks;
  private volatile @Nullable Cached cached;

  private record Cached(String digest, Policy policy) {}

  /** An engine that reads past tasks by cursor from here. */
  public SecurityPolicyEngine(Function<String, Audit.TaskPage> pastTasks) {
    this.pastTasks = pastTasks;
  }

  /**
   * Finds the first of {@code checks} that a policy denies. The policy is given as {@code rules},
   * or by its SHA-256 {@code digest} if it was the last one given.
   */
  public Map<String, Object> check(Fields input) {
    Policy policy = policy(input);
    List<?> checks = input.list("checks");
    for (int i = 0; i < checks.size(); i++) {
      if (!(checks.get(i) instanceof Map<?, ?> facts)) {
        throw new IllegalArgumentException("each of 'checks' must be an object");
      }
      Policy.Denial denial = policy.check(facts).orElse(null);
      if (denial != null) {
        return Map.of("allowed", false, "check", i, "rule", denial.rule(), "error", denial.error());
      }
    }
    return Map.of("allowed", true, "rules", policy.size());
  }

  private Policy policy(Fields input) {
    Cached last = cached;
    if (last != null && last.digest().equals(input.text("digest", ""))) {
      return last.policy();
    }
    if (!input.values().containsKey("rules")) {
      throw RefusedException.conflict("this policy is not compiled here; send its rules");
    }
    String rules = input.text("rules");
    Policy policy = Policy.compile(rules);
    cached = new Cached(HexFormat.of().formatHex(Digests.sha256(rules.getBytes(UTF_8))), policy);
    return policy;
  }

  /** Reports which of the most recent tasks the {@code rules} would have denied. */
  public Map<String, Object> test(Fields input) {
    Policy policy = Policy.compile(input.only("rules", "tasks").text("rules"));
    long limit = input.number("tasks", DEFAULT_TASKS, MAX_TASKS);
    List<Map<String, Object>> shown = new ArrayList<>();
    Map<String, Integer> byRule = new TreeMap<>();
    int tested = 0;
    String cursor = "";
    do {
      Audit.TaskPage page = pastTasks.apply(cursor);
      for (Audit.PastTask task : page.tasks().stream().limit(limit - tested).toList()) {
        tested++;
        Map<String, Object> denied = denied(policy, task).orElse(null);
        if (denied != null) {
          byRule.merge(String.valueOf(denied.get("rule")), 1, Integer::sum);
          if (shown.size() < MAX_SHOWN) {
            shown.add(Map.of("name", task.id(), "facts", denied));
          }
        }
      }
      cursor = page.next();
    } while (!cursor.isEmpty() && tested < limit);
    Map<String, Object> summary = new LinkedHashMap<>();
    summary.put("rules", policy.size());
    summary.put("tested", tested);
    summary.put("denied", byRule.values().stream().mapToInt(Integer::intValue).sum());
    summary.put("by-rule", byRule);
    return new TreeMap<>(Map.of("facts", summary, "items", shown));
  }

  private static Optional<Map<String, Object>> denied(Policy policy, Audit.PastTask task) {
    for (Map<String, String> facts : task.checks()) {
      Policy.Denial denial = policy.check(facts).orElse(null);
      if (denial != null) {
        Map<String, Object> shown = new LinkedHashMap<>();
        shown.put("task", task.id());
        shown.put("principal", task.principal());
        shown.put("action", facts.getOrDefault("action", ""));
        shown.put("component", facts.getOrDefault("component.name", ""));
        shown.put("rule", denial.rule());
        shown.put("error", denial.error());
        return Optional.of(shown);
      }
    }
    return Optional.empty();
  }
}
