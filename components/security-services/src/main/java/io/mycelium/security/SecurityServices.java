package io.mycelium.security;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;
import io.mycelium.api.json.Json;
import io.mycelium.security.audit.AuditLogger;
import io.mycelium.security.certificate.CertificateManager;
import io.mycelium.security.policy.SecurityPolicyEngine;
import io.mycelium.support.Fields;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Map;

/** Certificates for workloads, the policy engine, and the search and export of audit records. */
@SuppressWarnings("NullAway.Init")
public final class SecurityServices implements Component {

  private SecurityPolicyEngine policy;
  private AuditLogger audit;

  @Override
  public void start(ComponentContext context) {
    policy = new SecurityPolicyEngine(cursor -> context.audit().readTasks(cursor));
    audit = new AuditLogger(context);
    CertificateManager certificates =
        new CertificateManager(
            context.keyValue(),
            context.audit(),
            context.secrets(),
            InstantSource.system(),
            new SecureRandom());
    new SecurityRoutes(context.http()).serve(policy, certificates);
  }

  @Override
  public byte[] run(TaskContext task) throws InterruptedException {
    return Json.bytes(
        switch (task.operation()) {
          case "policy.test" -> policy.test(Fields.of(task.input()));
          case "audit.search" -> audit.search(task);
          case "audit.forward" -> {
            audit.forward(task);
            yield Map.of();
          }
          default ->
              throw new IllegalArgumentException(
                  "operation '%s' is none of policy.test, audit.search, audit.forward"
                      .formatted(task.operation()));
        });
  }
}
