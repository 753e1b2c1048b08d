package io.mycelium.node;

import static java.util.stream.Collectors.joining;

import io.mycelium.audit.option.OptionType;
import io.mycelium.audit.option.TaskOption;
import io.mycelium.audit.option.TaskOptionTable;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Renders the table of options in {@code docs/operating/tasks.md} from their declarations. */
final class TaskOptionReferenceTest {
  @Test
  void table_comparedWithTheDeclarations_isCurrent() throws IOException {
    String rows =
        TaskOptionTable.all().stream()
            .filter(option -> !option.equals(TaskOptionTable.OFFLINE))
            .map(option -> GeneratedPage.row(usage(option), option.help(), option.limit()))
            .collect(joining("\n"));

    GeneratedPage.check(
        getClass(),
        "docs/operating/tasks.md",
        Map.of("options", "| Flag | Effect | Limit |\n| --- | --- | --- |\n" + rows));
  }

  private static String usage(TaskOption<?> option) {
    String more = option.type() instanceof OptionType.Items ? ",..." : "";
    return option.flag().isEmpty()
        ? "`--option %s=%s`".formatted(option.name(), option.example())
        : "`%s%s`".formatted((option.flag() + " " + option.label()).strip(), more);
  }
}
