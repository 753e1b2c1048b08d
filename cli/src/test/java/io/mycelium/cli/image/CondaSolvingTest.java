package io.mycelium.cli.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("images")
final class CondaSolvingTest {
  @Test
  void lock_hasTheBuildForTheOldestProcessor(@TempDir Path temp) throws IOException {
    String build =
        """
        "a-%1$d-0.tar.bz2": {"name": "a", "version": "%1$d", "build": "0", "build_number": 0,
          "subdir": "noarch", "md5": "%1$032d", "depends": ["__archspec 1 %2$s"]}""";
    Files.writeString(
        Files.createDirectory(temp.resolve("noarch")).resolve("repodata.json"),
        "{\"packages\": {%s, %s}}"
            .formatted(build.formatted(1, "x86_64"), build.formatted(2, "x86_64_v*")));
    Path wanted =
        Files.writeString(
            temp.resolve("environment.yml"),
            "channels: ['file://%s', nodefaults]\ndependencies: [a]\n".formatted(temp));

    var _ =
        new CondaEnvironment(
            wanted,
            "linux-x86_64",
            new CondaEnvironment.Options(List.of(), false),
            _ -> {},
            _ -> {});

    assertThat(temp.resolve("environment.linux-64.lock")).content().contains("a-1-0.tar.bz2");
  }
}
