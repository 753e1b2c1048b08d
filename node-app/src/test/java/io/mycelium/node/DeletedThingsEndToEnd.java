package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mycelium.api.KeyValueStore;
import io.mycelium.cli.client.DirectoryAccess;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.client.ApiClient;
import io.mycelium.fleet.routes.SecurityApi;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A fleet in which more things are deleted than it may have at once. */
@Tag("years")
final class DeletedThingsEndToEnd {
  private static final int AT_ONCE = 16;
  private static final String COMPONENT = "network-services";

  @TempDir private Path temp;

  @Test
  void deletedSecretsTokensAndNodes_countNoMore_alsoAfterARestart() throws Exception {
    Program fleet = new Program(temp, "fleet");
    try {
      fleet.done("up", "--nodes", "1", "--detach");
      fleet.done("release", "install-bundled", COMPONENT, "--home", Program.HOME.toString());
      ApiClient client = DirectoryAccess.asMachine(fleet.data());
      IntStream.range(0, KeyValueStore.MAX_KEYS + 50)
          .boxed()
          .gather(Gatherers.mapConcurrent(AT_ONCE, i -> setAndRemove(client, "s" + i)))
          .forEach(_ -> {});
      for (int i = 0; i < 60; i++) {
        client.json(SecurityApi.CREATE_TOKEN.at("ci").query("role", Role.VIEWER));
        client.json(SecurityApi.REVOKE_TOKEN.at("ci"));
      }
      String old = fleet.node("node-1").node();
      Path secretKeys = fleet.data().resolve("nodes/node-1/secrets.keys");
      byte[] keys = Files.readAllBytes(secretKeys);
      fleet.done(
          "resident",
          "add",
          "watch",
          "--component",
          COMPONENT,
          "--operation",
          "monitor.watch",
          "--on",
          "node=node-1");
      Path raft = fleet.data().resolve("nodes/node-1/data/advanced-consensus/raft");
      Files.writeString(Files.createDirectories(raft).resolve("log"), "only copy");
      assertThat(fleet.refused("keys", "renew", "node-1")).contains("last copy", "--force");

      assertThat(fleet.done("keys", "renew", "node-1", "--force"))
          .contains("without the data of advanced-consensus", "resident watch is bound")
          .doesNotContain("note: the old key");

      assertThat(secretKeys).hasBinaryContent(keys);
      fleet.done("resident", "remove", "watch");
      Awaitility.await()
          .atMost(Program.LIMIT)
          .untilAsserted(
              () -> assertThat(fleet.done("get", "nodes", "-o", "json")).doesNotContain(old));
      assertThat(fleet.data().resolve("revoked").resolve(old)).exists();
      fleet.done("node", "remove", old, "--force");
      assertThat(setAndRemove(DirectoryAccess.asMachine(fleet.data()), "s0")).isGreaterThan(2);
      assertThat(fleet.done("token", "list")).doesNotContain("ci ");
      assertThat(fleet.done("get", "problems")).doesNotContain("cap-near");
      fleet.done("run", COMPONENT, "monitor.history", "limit=1");
      fleet.done("audit", "verify");
    } finally {
      fleet.run("down");
    }
    fleet.assertNoOrphan();
  }

  /** Returns the version under which the secret was set. */
  private static long setAndRemove(ApiClient client, String name) {
    JsonNode set = client.json(SecurityApi.SET_SECRET.at(COMPONENT, name).body(new byte[] {1}));
    client.json(SecurityApi.REMOVE_SECRET.at(COMPONENT, name));
    return set.at("/facts/version").asLong();
  }
}
