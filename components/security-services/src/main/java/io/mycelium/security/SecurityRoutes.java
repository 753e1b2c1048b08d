package io.mycelium.security;

import static io.mycelium.api.HttpRoutes.Role.ADMIN;
import static io.mycelium.api.HttpRoutes.Role.OPERATOR;
import static io.mycelium.api.HttpRoutes.Role.VIEWER;

import io.mycelium.api.HttpRoutes;
import io.mycelium.api.json.Json;
import io.mycelium.security.certificate.CertificateManager;
import io.mycelium.security.policy.SecurityPolicyEngine;
import io.mycelium.security.request.RefusedException;
import io.mycelium.support.Fields;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.util.Map;

/** The component's routes. Unlike a task, a request tells who asks, and stays out of the log. */
record SecurityRoutes(HttpRoutes http) {

  private static final int MAX_BODY_BYTES = 256 * 1024;

  private interface Handler {
    Map<String, Object> answer(Fields input, CertificateManager.Caller who)
        throws GeneralSecurityException, IOException;
  }

  private record Reply(int status, Map<String, Object> body) {

    static Reply error(int status, String code, Exception cause) {
      return new Reply(
          status,
          Map.of("error", Map.of("code", code, "message", String.valueOf(cause.getMessage()))));
    }
  }

  void serve(SecurityPolicyEngine policy, CertificateManager certificates) {
    route("POST", "/policy/check", ADMIN, (input, _) -> policy.check(input));
    route("POST", "/policy/test", OPERATOR, (input, _) -> policy.test(input));
    route("POST", "/certificates/init", ADMIN, certificates::init);
    route("POST", "/certificates/grants", ADMIN, certificates::grant);
    // These need a grant instead of a role, so that a workload's token can change nothing else.
    route("POST", "/certificates/issue", VIEWER, certificates::issue);
    route("POST", "/certificates/renew", VIEWER, certificates::renew);
    route("POST", "/certificates/revoke", VIEWER, certificates::revoke);
    route("GET", "/certificates", VIEWER, (_, _) -> certificates.list());
    route("GET", "/certificates/grants", VIEWER, (_, _) -> certificates.grants());
    route("GET", "/certificates/root", VIEWER, (_, _) -> certificates.root());
    route("GET", "/certificates/crl", VIEWER, (_, _) -> certificates.crl());
  }

  private void route(String method, String path, HttpRoutes.Role role, Handler handler) {
    var _ =
        http.serve(
            method,
            path,
            role,
            exchange -> {
              Reply reply = reply(exchange, handler);
              exchange
                  .respond(reply.status(), Map.of("content-type", "application/json"))
                  .write(Json.bytes(reply.body()));
            });
  }

  private static Reply reply(HttpRoutes.Exchange exchange, Handler handler)
      throws GeneralSecurityException, IOException {
    byte[] body = exchange.request().body().readNBytes(MAX_BODY_BYTES + 1);
    var who =
        new CertificateManager.Caller(exchange.request().principal(), exchange.role() == ADMIN);
    try {
      if (body.length > MAX_BODY_BYTES) {
        throw new IllegalArgumentException(
            "the body has more than %d bytes, which is the limit".formatted(MAX_BODY_BYTES));
      }
      return new Reply(200, handler.answer(Fields.of(body), who));
    } catch (RefusedException e) {
      return Reply.error(e.status(), e.code(), e);
    } catch (IllegalArgumentException e) {
      return Reply.error(400, "invalid", e);
    } catch (UncheckedIOException | IllegalStateException e) {
      return Reply.error(503, "unavailable", e);
    }
  }
}
