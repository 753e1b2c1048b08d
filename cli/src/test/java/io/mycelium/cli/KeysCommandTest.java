package io.mycelium.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.cli.keys.PrivateKeys;
import io.mycelium.cli.output.ExitCodes;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.fleet.api.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The keys of groups of nodes, which a node reads while nobody is there. */
final class KeysCommandTest {
  @TempDir private Path temp;
  private final Map<String, String> environment = new HashMap<>();
  private StringWriter out = new StringWriter();
  private StringWriter err = new StringWriter();

  private int run(Object... arguments) {
    out = new StringWriter();
    err = new StringWriter();
    String[] words = List.of(arguments).stream().map(String::valueOf).toArray(String[]::new);
    CommandLine line =
        RootCommand.commandLineFor(new PrivateKeys(environment::get, question -> null), words);
    line.setOut(new PrintWriter(out, true));
    line.setErr(new PrintWriter(err, true));
    return line.execute(words);
  }

  private void refusesGroup(Object... options) {
    List<Object> arguments = new ArrayList<>(List.of("keys", "generate", temp.resolve("edge")));
    arguments.add("--group");
    arguments.addAll(List.of(options));
    assertThat(run(arguments.toArray())).isEqualTo(ExitCodes.FAILED);
    assertThat(err.toString())
        .contains("leave out --encrypt and --token, and unset MYCELIUM_PASSPHRASE");
    assertThat(temp).isEmptyDirectory();
  }

  @Test
  void groupKey_thatShouldBeProtected_isRefusedInsteadOfWrittenPlainly() {
    refusesGroup("--encrypt");
    refusesGroup("--token");
    environment.put(KeyFiles.PASSPHRASE_VARIABLE, "open sesame");
    refusesGroup();
  }

  @Test
  void show_ofAGroupKey_namesTheGroupFromEitherHalf() throws IOException {
    assertThat(run("keys", "generate", temp.resolve("edge"), "--group")).isZero();
    String id = KeyFiles.readGroup(temp.resolve("edge.pub")).id().hex();

    assertThat(run("keys", "show", temp.resolve("edge.pub"))).as(err.toString()).isZero();
    assertThat(out.toString()).startsWith("public key of group ");
    assertThat(run("keys", "show", temp.resolve("edge.key"), "-o", "json"))
        .as(err.toString())
        .isZero();
    JsonNode facts = Json.MAPPER.readTree(out.toString()).path("facts");
    assertThat(facts.path("key").asText()).isEqualTo(id);
    assertThat(facts.path("secret").asBoolean()).isTrue();
    assertThat(facts.path("group").asBoolean()).isTrue();
  }
}
