package io.mycelium.cli.publish;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.PreparedBundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Builds with a wrapper that stands in for Maven. */
final class MavenBuildTest {
  @ParameterizedTest
  @CsvSource({
    "Could not find artifact io.mycelium:component-kit:jar:0.1.1 in central, true",
    "io.mycelium:component-kit:jar:0.1.1 was not found in central during a previous attempt, true",
    "Could not find artifact acme:other:jar:1 in central, false"
  })
  void run_withoutMyceliumsJars_saysHowToInstallThem(
      String error, boolean advised, @TempDir Path module) throws IOException {
    Path wrapper =
        Files.writeString(
            module.resolve("mvnw"), "#!/bin/sh\necho '[ERROR] " + error + "'\nexit 1\n");
    assertThat(wrapper.toFile().setExecutable(true)).isTrue();

    Throwable refusal = catchThrowable(() -> new MavenBuild(module, List.of(), _ -> {}).run());

    assertThat(refusal).hasMessageContaining("nothing was published");
    assertThat(String.valueOf(refusal.getMessage()).contains("tar -xzf maven-repository-"))
        .isEqualTo(advised);
  }

  @Test
  void run_ofAModuleWhoseSiblingIsNotInstalled_saysHowToInstallIt(@TempDir Path project)
      throws IOException {
    Files.createFile(project.resolve("pom.xml"));
    Path module = Files.createDirectories(project.resolve("parts/provider"));
    String error =
        "Failed to execute goal on project provider: Could not resolve dependencies for project acme:provider:jar:1";
    Path wrapper =
        Files.writeString(
            module.resolve("mvnw"), "#!/bin/sh\necho '[ERROR] " + error + "'\nexit 1\n");
    assertThat(wrapper.toFile().setExecutable(true)).isTrue();

    assertThat(catchThrowable(() -> new MavenBuild(module, List.of(), _ -> {}).run()))
        .hasMessageContaining("'mvn -DskipTests -pl parts/provider -am install' in " + project);
  }

  @Test
  void run_thatPreparesASecret_isRefused(@TempDir Path module) throws IOException {
    Declaration declaration =
        Declaration.of(new ComponentId("hello"), Version.parse("1.0.0"), "acme.Hello", "acme");
    Path wrapper = Files.writeString(module.resolve("mvnw"), "#!/bin/sh\nmv built target\n");
    assertThat(wrapper.toFile().setExecutable(true)).isTrue();
    new PreparedBundle(declaration, Map.of("prod.env", wrapper))
        .write(module.resolve("built/bundle"));

    assertThat(catchThrowable(() -> new MavenBuild(module, List.of(), _ -> {}).run()))
        .hasMessageContaining("look like secrets");
  }
}
