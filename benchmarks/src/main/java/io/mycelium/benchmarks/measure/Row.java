package io.mycelium.benchmarks.measure;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One figure.
 *
 * @param bench which bench measured it
 * @param metric the measured quantity
 * @param unit of the value and of the baseline
 * @param value the figure
 * @param baseline the figure that it is compared with, or null
 * @param ratio the value divided by the baseline, or null
 * @param limit the most that is allowed: of the ratio where there is a baseline, else of the value;
 *     null for information
 * @param holds whether it keeps to the limit
 */
@JsonInclude(JsonInclude.Include.ALWAYS)
@JsonPropertyOrder({
  "bench",
  "metric",
  "unit",
  "value",
  "baseline",
  "ratio",
  "limit",
  "holds",
})
public record Row(
    String bench,
    String metric,
    String unit,
    double value,
    @Nullable Double baseline,
    @Nullable Double ratio,
    @Nullable Double limit,
    boolean holds) {
  private static final int DIGITS = 3;

  /** A figure that is only shown. */
  public static Row information(String bench, String metric, String unit, double value) {
    return new Row(bench, metric, unit, rounded(value), null, null, null, true);
  }

  /** The least, the most and the interquartile range of the rounds whose median another row has. */
  public static List<Row> spread(String bench, String metric, String unit, Samples rounds) {
    return List.of(
        information(bench, metric + ", least of the rounds", unit, rounds.least()),
        information(bench, metric + ", most of the rounds", unit, rounds.most()),
        information(
            bench,
            metric + ", interquartile range",
            unit,
            rounds.percentile(75) - rounds.percentile(25)));
  }

  /** The median of all rounds, which must not be above a limit, with their spread. */
  public static List<Row> limited(
      String bench, String metric, String unit, Samples rounds, double limit) {
    List<Row> rows = new ArrayList<>();
    rows.add(limited(bench, metric, unit, rounds.median(), limit));
    rows.addAll(spread(bench, metric, unit, rounds));
    return rows;
  }

  /** A figure beside another one, only shown. */
  public static Row beside(
      String bench, String metric, String unit, double value, double baseline) {
    return new Row(
        bench, metric, unit, rounded(value), rounded(baseline), by(value, baseline), null, true);
  }

  /** A figure that must not be above a limit. */
  public static Row limited(String bench, String metric, String unit, double value, double limit) {
    return new Row(bench, metric, unit, rounded(value), null, null, limit, value <= limit);
  }

  /** A figure that must not be above so many times another one. */
  public static Row limitedRatio(
      String bench, String metric, Compared compared, double timesTheBaseline) {
    double ratio = compared.value() / compared.baseline();
    return new Row(
        bench,
        metric,
        compared.unit(),
        rounded(compared.value()),
        rounded(compared.baseline()),
        by(compared.value(), compared.baseline()),
        timesTheBaseline,
        ratio <= timesTheBaseline);
  }

  /** The same figure without a limit. */
  public Row forInformation() {
    return new Row(bench, metric, unit, value, baseline, ratio, null, true);
  }

  /** The same figure, named as one of this part of its bench. */
  public Row of(String part) {
    return new Row(bench, part + ": " + metric, unit, value, baseline, ratio, limit, holds);
  }

  /**
   * Two figures of one unit.
   *
   * @param unit of both
   * @param value the measured figure
   * @param baseline the figure that it is compared with
   */
  public record Compared(String unit, double value, double baseline) {}

  private static @Nullable Double by(double value, double baseline) {
    return baseline == 0 ? null : rounded(value / baseline);
  }

  private static double rounded(double value) {
    return Double.isFinite(value)
        ? BigDecimal.valueOf(value).setScale(DIGITS, RoundingMode.HALF_UP).doubleValue()
        : value;
  }
}
