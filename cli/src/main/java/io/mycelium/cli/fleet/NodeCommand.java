package io.mycelium.cli.fleet;

import io.mycelium.cli.base.BaseCommand;
import io.mycelium.cli.client.FleetOptions;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Orders to the warden about one node of this machine. */
@Command(
    name = "node-process",
    description =
        "Stops or kills a node's process on this machine, holds it down, or lets it"
            + " start again.")
public final class NodeCommand extends BaseCommand {

  @Mixin private final FleetOptions fleet = new FleetOptions();

  /** The warden's orders. */
  enum Order {
    /** Ends the process at once, as a power failure would; it is started again. */
    KILL,
    /** Ends the process in good order; it is not started again. */
    END,
    /** The node is not started again after its end. */
    HOLD,
    /** The node is started again. */
    RELEASE
  }

  @Parameters(index = "0", paramLabel = "ORDER", description = "${COMPLETION-CANDIDATES}")
  private Order order = Order.HOLD;

  @Parameters(index = "1", paramLabel = "NAME", description = "For example node-2.")
  private String name = "";

  @Override
  public Integer call() {
    return print(fleet.warden().order(order.name().toLowerCase(Locale.ROOT), name));
  }
}
