package io.mycelium.benchmarks.measure;

import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;

/** The measurements of one quantity, in any order; never empty. */
public final class Samples {
  private final double[] sorted;

  private Samples(double[] sorted) {
    this.sorted = sorted;
  }

  /** The values; there must be one at least, all numbers. */
  public static Samples of(DoubleStream values) {
    double[] sorted = values.sorted().toArray();
    if (sorted.length == 0 || !Arrays.stream(sorted).allMatch(Double::isFinite)) {
      throw new IllegalArgumentException(
          "samples are %s, there must be finite ones".formatted(Arrays.toString(sorted)));
    }
    return new Samples(sorted);
  }

  /** The values of a list. */
  public static Samples of(List<Double> values) {
    return of(values.stream().mapToDouble(Double::doubleValue));
  }

  /** The median; for an even number of values, the mean of the middle two. */
  public double median() {
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
  }

  /** The percentile, by the nearest rank. */
  public double percentile(int percent) {
    return sorted[Math.max(0, Math.ceilDiv(sorted.length * percent, 100) - 1)];
  }

  /**
   * For durations that follow each other: the median time from a random moment to the end of the
   * duration that contains it. Unlike the median, this shows a single long stall.
   */
  public double medianRemaining() {
    double rest = Arrays.stream(sorted).sum() / 2;
    int shorter = 0;
    while (sorted[shorter] * (sorted.length - shorter) < rest) {
      rest -= sorted[shorter++];
    }
    return rest / (sorted.length - shorter);
  }

  /** The smallest. */
  public double least() {
    return sorted[0];
  }

  /** The largest. */
  public double most() {
    return sorted[sorted.length - 1];
  }
}
