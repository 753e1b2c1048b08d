package io.mycelium.cli.login;

import io.mycelium.cli.base.OutputCommand;
import io.mycelium.cli.client.Contexts;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.operator.RefusedException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Deletes a context. */
@Command(
    name = "logout",
    description = "Deletes a context with its token, which stays valid until 'token revoke'.")
public final class LogoutCommand extends OutputCommand {

  @Parameters(paramLabel = "NAME", arity = "0..1", description = "Default: the current context.")
  private @Nullable String name;

  @Override
  public Integer call() {
    Contexts contexts = Contexts.ofUser();
    String chosen = name == null ? contexts.current() : name;
    if (Contexts.isLocal(chosen)) {
      throw new RefusedException("name the context to delete; 'mycelium context list' shows them");
    }
    contexts.remove(chosen);
    Resource deleted = new Resource(chosen, Map.of("deleted", true));
    return done(deleted, "deleted the context " + chosen);
  }
}
