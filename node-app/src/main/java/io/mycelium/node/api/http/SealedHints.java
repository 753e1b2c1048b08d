package io.mycelium.node.api.http;

import io.mycelium.fleet.api.ApiError;
import io.mycelium.fleet.api.ApiException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Points to the audit when a request names a task or a job that sealing may have removed. */
public final class SealedHints {
  private static final Pattern UNKNOWN =
      Pattern.compile("there is no (?:(task|job) '([^']+)'|'([^']+)' in (task|job)s)");

  private SealedHints() {}

  /**
   * The same routes; {@code hasSealed} tells whether the fleet has sealed events, and may block.
   */
  public static List<Route> over(List<Route> routes, BooleanSupplier hasSealed) {
    return routes.stream()
        .map(
            route ->
                route.with(
                    request -> {
                      try {
                        return route.handler().handle(request);
                      } catch (ApiException e) {
                        throw hinted(e, hasSealed);
                      }
                    }))
        .toList();
  }

  private static ApiException hinted(ApiException refusal, BooleanSupplier hasSealed) {
    Matcher unknown = UNKNOWN.matcher(String.valueOf(refusal.getMessage()));
    if (refusal.error() != ApiError.NOT_FOUND || !unknown.find() || !hasSealed.getAsBoolean()) {
      return refusal;
    }
    return new ApiException(
        ApiError.NOT_FOUND,
        "%s; if it ended before journal.retention, it is sealed, and only 'mycelium audit why %s' knows it"
            .formatted(
                refusal.getMessage(),
                unknown.group(1) == null
                    ? unknown.group(4) + " " + unknown.group(3)
                    : unknown.group(1) + " " + unknown.group(2)));
  }
}
