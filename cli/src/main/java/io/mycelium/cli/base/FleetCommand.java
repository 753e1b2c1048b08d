package io.mycelium.cli.base;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.client.Answers;
import io.mycelium.cli.client.FleetOptions;
import io.mycelium.fleet.api.ListPage;
import io.mycelium.fleet.api.Resource;
import io.mycelium.fleet.routes.Call;
import java.util.List;
import picocli.CommandLine.Mixin;

/** A command for a fleet. Answers are printed as they came, with the fields of later versions. */
public class FleetCommand extends OutputCommand {
  @Mixin public final FleetOptions fleet = new FleetOptions();

  /** Sends a call, and returns the whole answer. */
  public final JsonNode ask(Call<?, ?> call) {
    return fleet.client().json(call);
  }

  /** Sends a call, and prints the resource that it returns. */
  public final int show(Call<?, Resource> call) {
    return show(ask(call));
  }

  /** Sends a call, and prints the sentence for people, or the answer for programs. */
  public final int done(Call<?, Resource> call, String sentence) {
    return done(ask(call), sentence);
  }

  /** Sends a call, and prints the list that it returns. */
  public final int list(Call<?, ListPage> call, List<String> columns) {
    return list(Answers.items(ask(call)), columns);
  }
}
