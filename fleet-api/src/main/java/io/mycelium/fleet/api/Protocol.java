package io.mycelium.fleet.api;

import io.mycelium.api.ComponentId;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Names and limits of the HTTP API that both the server and its clients need. */
public final class Protocol {
  /** The query parameter that names the node which answers instead of the one that is asked. */
  public static final String TARGET = "target";

  /** The route that gives the owner of a token a one-time code for the dashboard. */
  public static final String DASHBOARD_CODES = "/dashboard/codes";

  /** The query parameter by which a request for a task waits for its end. */
  public static final String WAIT = "wait";

  /** The longest such wait. */
  public static final Duration MAX_WAIT = Duration.ofMinutes(5);

  /** The largest part of an upload. */
  public static final int MAX_PART_BYTES = 1 << 20;

  /** The component that evaluates the policy. The policy does not apply to it. */
  public static final ComponentId POLICY_ENGINE = new ComponentId("security-services");

  /** The largest policy; it fits into a value of the key-value store. */
  public static final int MAX_POLICY_BYTES = 32_000;

  private Protocol() {}

  /** Encodes a part of a path, or a value of a query. */
  public static String encode(String part) {
    return URLEncoder.encode(part, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
