package io.mycelium.kit.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.kit.harness.sample.Sample;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class ComponentHarnessTest {
  private static final String SAMPLE = Sample.class.getName();

  @RegisterExtension final ComponentHarness node = ComponentHarness.of(SAMPLE);

  @TempDir private Path temp;

  @Test
  void preparedBundle_ofABuild_isLoadedAsItWouldBeSigned() throws Exception {
    Path jar = new ModulesOnPath(temp).jarsOf(SAMPLE).getFirst();
    Path notes = Files.writeString(temp.resolve("notes.txt"), "no jar");
    new PreparedBundle(
            Declaration.of(
                new ComponentId("acme"), Version.parse("3.1.0"), SAMPLE, "component.under.test"),
            Map.of("lib/sample.jar", jar, "notes.txt", notes))
        .write(temp.resolve("bundle"));

    ComponentHarness prepared = ComponentHarness.ofPrepared(temp.resolve("bundle"));
    prepared.open();

    assertThat(prepared.run("where", "")).isEqualTo("acme@3.1.0#1 3.1.0");
    assertThat(node.loadBeside(temp.resolve("bundle")).name()).isEqualTo("acme@3.1.0#2");
    prepared.close();
    ComponentHarness missing = ComponentHarness.ofPrepared(temp.resolve("none"));
    assertThatThrownBy(missing::open).hasMessageContaining("the goal 'bundle' prepares it");
  }

  @Test
  @Tag("slow")
  void component_thatDoesNotGo_failsTheTestByName() {
    ComponentHarness leaking =
        ComponentHarness.of(SAMPLE)
            .withSetting("fault", "leak")
            .withUnloadLimit(Duration.ofSeconds(1));
    leaking.open();
    try {
      assertThatThrownBy(leaking::close)
          .isInstanceOf(AssertionError.class)
          .hasMessageContaining("the unload of component-under-test@1.0.0#1 was not verified")
          .hasMessageContaining("java.util.Properties")
          .hasMessageNotContaining("failed to start");
    } finally {
      System.getProperties().remove(Sample.HELD);
    }
    assertThatThrownBy(() -> leaking.run("echo", "")).hasMessageContaining("@RegisterExtension");
  }

  @Test
  @Tag("slow")
  void jvm_withoutTheModuleOfTheApi_runsAClassPathAndIsToldWhatModulesNeed() throws Exception {
    new PreparedBundle(
            Declaration.of(new ComponentId("acme"), Version.parse("3.1.0"), SAMPLE, "sample"),
            Map.of("lib/sample.jar", new ModulesOnPath(temp).jarsOf(SAMPLE).getFirst()))
        .write(temp.resolve("bundle"));
    Path output = temp.resolve("output");
    Process process =
        new ProcessBuilder(
                List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-cp",
                    System.getProperty("java.class.path"),
                    WithoutTheModule.class.getName(),
                    temp.resolve("bundle").toString()))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    assertThat(process.waitFor()).as(Files.readString(output)).isEqualTo(1);
    assertThat(Files.readString(output))
        .contains("module io.mycelium.api is not in the boot layer")
        .contains("<argLine>--module-path ${settings.localRepository}/io/mycelium/component-api/")
        .contains("--add-modules io.mycelium.api</argLine>");
  }

  /** What the process of that test runs. */
  static final class WithoutTheModule {
    private WithoutTheModule() {}

    public static void main(String[] arguments) {
      for (Isolation tier : List.of(Isolation.LAYER, Isolation.PROCESS)) {
        ComponentHarness onClassPath = ComponentHarness.of(SAMPLE).withIsolation(tier);
        onClassPath.open();
        assertThat(onClassPath.run("where", "")).startsWith("component-under-test@1.0.0#1");
        onClassPath.close();
      }
      ComponentHarness.ofPrepared(Path.of(arguments[0])).open();
    }
  }
}
