package io.mycelium.security.policy;

import dev.cel.bundle.Cel;
import dev.cel.bundle.CelBuilder;
import dev.cel.bundle.CelFactory;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelOptions;
import dev.cel.common.CelValidationException;
import dev.cel.common.types.SimpleType;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelVariableResolver;
import dev.cel.runtime.Program;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Compiled rules. The first whose condition holds decides; if none does, the action is allowed. */
public final class Policy {

  private static final int MAX_CONDITION_LENGTH = 4_000;
  private static final int MAX_DEPTH = 32;
  private static final int MAX_ERROR_LENGTH = 200;
  private static final Map<Rule.Action, Cel> COMPILERS = compilers();

  private final List<Compiled> rules;

  private record Compiled(Rule rule, Program program) {}

  /**
   * Why an action is denied.
   *
   * @param error why the rule could not be evaluated; empty if its condition holds
   */
  public record Denial(String rule, String error) {}

  private Policy(List<Compiled> rules) {
    this.rules = List.copyOf(rules);
  }

  private static Map<Rule.Action, Cel> compilers() {
    CelOptions options =
        CelOptions.current()
            .enableHeterogeneousNumericComparisons(true)
            .maxExpressionCodePointSize(MAX_CONDITION_LENGTH)
            .maxParseRecursionDepth(MAX_DEPTH)
            .build();
    Map<Rule.Action, Cel> compilers = new EnumMap<>(Rule.Action.class);
    for (Rule.Action action : Rule.Action.values()) {
      CelBuilder builder =
          CelFactory.plannerCelBuilder()
              .setOptions(options)
              // A chain of 'map' can double a value at each step.
              .setStandardMacros(
                  CelStandardMacro.ALL, CelStandardMacro.EXISTS, CelStandardMacro.EXISTS_ONE)
              .setResultType(SimpleType.BOOL);
      action.variables().forEach(name -> builder.addVar(name, SimpleType.STRING));
      compilers.put(action, builder.build());
    }
    return compilers;
  }

  /** Compiles a policy, or throws {@link IllegalArgumentException} for its first bad rule. */
  public static Policy compile(String text) {
    List<Compiled> rules = new ArrayList<>();
    long steps = 0;
    for (Rule rule : Rule.parse(text)) {
      Cel cel = Objects.requireNonNull(COMPILERS.get(rule.action()));
      try {
        CelAbstractSyntaxTree tree = cel.compile(rule.condition()).getAst();
        steps += RuleCost.of(rule, tree.getExpr());
        if (steps > RuleCost.MAX_STEPS) {
          throw rule.invalid(
              "is too costly: with it the policy may take %d steps, the limit is %d"
                  .formatted(steps, RuleCost.MAX_STEPS));
        }
        rules.add(new Compiled(rule, cel.createProgram(tree)));
      } catch (CelValidationException e) {
        throw rule.invalid("does not compile: " + explained(rule, e));
      } catch (CelEvaluationException e) {
        throw rule.invalid("does not compile: " + e.getMessage());
      }
    }
    return new Policy(rules);
  }

  private static String explained(Rule rule, CelValidationException failure) {
    String message = failure.getErrors().getFirst().getMessage();
    return message.startsWith("undeclared reference")
        ? "%s; a %s rule has the variables %s"
            .formatted(
                message.replace(" (in container '')", ""),
                rule.action().name().toLowerCase(Locale.ROOT),
                String.join(", ", rule.action().variables()))
        : message;
  }

  /** The number of rules. */
  public int size() {
    return rules.size();
  }

  /**
   * Decides about one action. A rule that can't be evaluated denies it, whatever its effect.
   *
   * @param facts the variables, and under {@code action} either {@code task} or {@code load}
   */
  public Optional<Denial> check(Map<?, ?> facts) {
    Rule.Action action = Rule.Action.of(String.valueOf(facts.get("action")));
    CelVariableResolver variables = name -> Optional.<Object>ofNullable(facts.get(name));
    for (Compiled each : rules) {
      Rule rule = each.rule();
      try {
        if (rule.action() == action && holds(each.program().eval(variables))) {
          return rule.denies() ? Optional.of(new Denial(rule.name(), "")) : Optional.empty();
        }
      } catch (CelEvaluationException | IllegalArgumentException e) {
        String error = String.valueOf(e.getMessage());
        return Optional.of(
            new Denial(
                rule.name(), error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH))));
      }
    }
    return Optional.empty();
  }

  private static boolean holds(Object result) {
    if (result instanceof Boolean holds) {
      return holds;
    }
    throw new IllegalArgumentException("the condition is neither true nor false");
  }
}
