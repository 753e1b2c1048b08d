package io.mycelium.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.Component;
import io.mycelium.fleet.operator.ProgramVersion;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files that name the version of the program or of the component API agree with the code. */
class VersionsTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          pom.xml,                         <artifactId>mycelium</artifactId>\\s*<version>
          pom.xml,                         <program.version>
          clients/python/pyproject.toml,   \\nversion\\s=\\s.
          docker/Dockerfile,               ARG VERSION=
          docker/Dockerfile,               --tag mycelium:
          docker/compose.yaml,             MYCELIUM_IMAGE:-mycelium:
          docker/helm/mycelium/Chart.yaml, \\nversion:\\s
          docker/helm/mycelium/Chart.yaml, appVersion:\\s
          docs/authors/maven.md,           (?:mycelium-|repository-|<version>|(?:bom|host|fleet-api)`\\s.\\s)
          docs/authors/tutorial.md,        repository-
          examples/java-project/pom.xml,   <mycelium.version>
          examples/java-project/README.md, (?:mycelium|repository|driver)-
          docs/operating/cluster.md,       (?:mycelium|components|driver)-
          docs/operating/deploy.md,        (?:mycelium|components|driver)[-:]
          docs/operating/install.md,       (?:mycelium|components|driver|worker|repository)[-_]
          """)
  void programVersion_isThatOf(String file, String before) throws IOException {
    assertNames(file, before, ProgramVersion.CURRENT.toString());
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          pom.xml,                 <component-api.version>
          component-api/pom.xml,   </parent>\\s*<artifactId>component-api</artifactId>\\s*<version>
          component-kit/pom.xml,   </parent>\\s*<artifactId>component-kit</artifactId>\\s*<version>
          multi-jvm-tests/pom.xml, </parent>\\s*<artifactId>multi-jvm-tests</artifactId>\\s*<version>
          multi-jvm-tests/src/test/projects/pom.xml, <artifactId>component-(?:api|kit)</artifactId>\\s*<version>
          docs/authors/maven.md,   (?:component-api|kit|tests)`\\s.\\s
          examples/java-project/pom.xml, <mycelium.kit.version>
          components/template/pom.xml, <artifactId>component-(?:api|kit)</artifactId>\\s*<version>
          """)
  void apiVersion_isThatOf(String file, String before) throws IOException {
    assertNames(file, before, Component.API_VERSION.toString());
  }

  @Test
  void version_namesProgramCommitAndApi() {
    String line = "mycelium " + ProgramVersion.CURRENT + " (commit %s, component API %s)";
    assertThat(ProgramVersion.described("1a2b3c4d-dirty"))
        .isEqualTo(line, "1a2b3c4d-dirty", Component.API_VERSION);
    assertThat(ProgramVersion.described(null))
        .isEqualTo(ProgramVersion.described(""))
        .isEqualTo(line, "unknown", Component.API_VERSION);

    StringWriter out = new StringWriter();
    assertThat(Mycelium.commandLine().setOut(new PrintWriter(out)).execute("--version")).isZero();
    assertThat(out.toString().strip())
        .isEqualTo(ProgramVersion.described(System.getenv("MYCELIUM_COMMIT")));
  }

  private static void assertNames(String file, String before, String version) throws IOException {
    String text = Files.readString(Rooms.ROOT.resolve(file));
    assertThat(
            Pattern.compile(before + "(\\d+\\.\\d+\\.\\d+)")
                .matcher(text)
                .results()
                .map(m -> m.group(1)))
        .as("the version after '%s' in %s", before, file)
        .containsOnly(version);
  }
}
