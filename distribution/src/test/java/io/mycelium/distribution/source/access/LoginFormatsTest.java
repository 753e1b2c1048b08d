package io.mycelium.distribution.source.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoginFormatsTest {
  private static final Credentials FLEET = new Credentials("fleet", "se:cret");
  private static final String ADDRESS = "https://repo.example/releases/";
  private static final String DOCKER =
      """
      {
        "auths": {
          "other.example": {"auth": "YTpi"},
          "https://Repo.example/v1/": {"auth": "ZmxlZXQ6c2U6Y3JldAo="},
          "https://index.docker.io/v1/": {"username": "hub", "password": "pat"}
        }
      }
      """;
  private static final String MAVEN =
      """
      <?xml version="1.0" encoding="ISO-8859-1"?>
      <!-- Für die Flotte -->
      <settings xmlns="http://maven.apache.org/SETTINGS/1.2.0">
        <servers>
          <server><id>other</id><username>a</username><password>${env.TOKEN}&amp;</password></server>
          <server>
            <id>releases</id>
            <username>fleet</username>
            <password>
              <![CDATA[se:cret]]>
            </password>
          </server>
        </servers>
        <profiles><profile><repositories>
          <repository><id>other</id><url>https://repo.example/rel</url></repository>
          <repository><id>releases</id><url>https://repo.example/releases</url></repository>
        </repositories></profile></profiles>
      </settings>
      """;

  private final Map<String, String> environment = new HashMap<>();
  @TempDir private Path folder;

  private Optional<Credentials> read(byte[] content, String address, Optional<String> server)
      throws IOException {
    Path file = Files.write(folder.resolve("file-1"), content);
    return new Login(URI.create(address), Optional.of(file), server, environment::get).read();
  }

  private Optional<Credentials> read(String content, String address) throws IOException {
    return read(content.getBytes(UTF_8), address, Optional.empty());
  }

  @Test
  void files_howeverTheyAreSaved_giveTheSameLogin() throws IOException {
    for (String text : List.of("fleet:se:cret\n", DOCKER, MAVEN)) {
      for (byte[] saved :
          List.of(
              text.getBytes(UTF_8),
              text.getBytes(UTF_16),
              text.getBytes(ISO_8859_1),
              (Character.toString(0xfeff) + text.replace("\n", "\r\n")).getBytes(UTF_8),
              ("\n \n" + text + "\n\n").getBytes(UTF_8))) {
        assertThat(read(saved, ADDRESS, Optional.empty())).as(text).contains(FLEET);
      }
    }
  }

  @Test
  void line_whoseUserBeginsWithABrace_isNoJson() throws IOException {
    assertThat(read("{1-2}:x", ADDRESS)).contains(new Credentials("{1-2}", "x"));
  }

  @Test
  void line_withoutAUser_isALoginByToken() throws IOException {
    assertThat(read(":t0ken", ADDRESS)).contains(new Credentials("", "t0ken"));
  }

  @Test
  void line_withAUserAlone_isALoginOnlyWhereThePasswordIsOptional() throws IOException {
    Optional<Path> file = Optional.of(Files.writeString(folder.resolve("login"), "t0ken\n"));

    assertThat(
            Login.withOptionalPassword(
                    URI.create(ADDRESS), file, Optional.empty(), environment::get)
                .read())
        .contains(new Credentials("t0ken", ""));
    assertThatThrownBy(() -> read("t0ken\n", ADDRESS)).hasMessageContaining("USER:PASSWORD");
  }

  @Test
  void address_withAUser_isTheLoginWhereNoFileIsNamed() {
    URI address = URI.create("https://fleet:se%3Acret@repo.example/");
    assertThat(new Login(address, Optional.empty(), Optional.empty(), environment::get).read())
        .contains(FLEET);
  }

  @Test
  void dockerConfig_givesEachRegistryOnlyItsOwnLogin() throws IOException {
    assertThat(read(DOCKER, "https://registry-1.docker.io/v2/a/b/"))
        .contains(new Credentials("hub", "pat"));
    assertThat(read(DOCKER, "https://repo.example:5000/")).isEmpty();
  }

  @Test
  void podmanLogins_ofOneRegistry_areChosenByTheLongestNamespace() throws IOException {
    String logins =
        """
        {"auths": {"r.example/a": {"username": "a"}, "r.example/a/b": {"username": "b"},
          "https://r.example/v1/": {"username": "host"}, "docker.io": {"username": "hub"},
          "docker.io/me": {"username": "me"}}}""";
    for (Map.Entry<String, String> each :
        Map.of(
                "r.example/v2/a/b/",
                "b",
                "r.example/v2/a/bc/",
                "a",
                "r.example/v2/ab/",
                "host",
                "registry-1.docker.io/v2/me/app/",
                "me",
                "registry-1.docker.io/v2/library/me/",
                "hub")
            .entrySet()) {
      assertThat(read(logins, "https://" + each.getKey()).map(Credentials::user))
          .contains(each.getValue());
    }
  }

  @Test
  void dockerConfig_withHelpers_asksThatOfTheRegistryBeforeTheStore() throws IOException {
    environment.put("PATH", folder.toString());
    helper(
        "own", "read -r host; echo \"{\\\"Username\\\":\\\"$1\\\",\\\"Secret\\\":\\\"$host\\\"}\"");
    helper("store", "echo credentials not found in native keychain; exit 1");
    helper("broken", "echo no profile >&2; exit 3");
    String config =
        """
        {"credsStore": "store", "auths": {"a.example": {}},
         "credHelpers": {"repo.example": "own", "b.example": "broken", "c.example": "absent"}}
        """;

    assertThat(read(config, ADDRESS)).contains(new Credentials("get", "repo.example"));
    assertThat(read(config, "https://a.example/")).isEmpty();
    assertThatThrownBy(() -> read(config, "https://b.example/"))
        .hasMessageContainingAll("docker-credential-broken", "exit code 3: no profile");
    assertThatThrownBy(() -> read(config, "https://c.example/"))
        .hasMessageContaining("docker-credential-absent is not on the PATH");
  }

  private void helper(String name, String script) throws IOException {
    Path file = folder.resolve("docker-credential-" + name);
    assertThat(Files.writeString(file, "#!/bin/sh\n" + script + "\n").toFile().setExecutable(true))
        .isTrue();
  }

  @Test
  void mavenSettings_withAnId_giveThatServerWithItsVariables() throws IOException {
    byte[] settings = MAVEN.getBytes(UTF_8);
    assertThatThrownBy(() -> read(settings, ADDRESS, Optional.of("other")))
        .hasMessageContaining("variable TOKEN, which is not set");
    environment.put("TOKEN", "$1");
    assertThat(read(settings, ADDRESS, Optional.of("other"))).contains(new Credentials("a", "$1&"));
  }

  @Test
  void files_thatCantBeUsed_areRefusedWithTheRemedyAndWithoutTheSecret() {
    assertThatThrownBy(() -> read(MAVEN, "https://elsewhere.example/"))
        .hasMessageContaining("set 'server' (--server) to one of [other, releases]");
    assertThatThrownBy(
            () -> read(MAVEN.replace("se:cret", "{COQLCE6DU6GtcS5PAbCdEfGh0123=}"), ADDRESS))
        .hasMessageContaining("is encrypted");
    assertThatThrownBy(() -> read(MAVEN.replace("&amp;", "&hunter2"), ADDRESS))
        .hasMessageContaining("line 5 of")
        .hasMessageNotContaining("hunter2")
        .hasNoCause();
    assertThatThrownBy(() -> read("{\"auths\": hunter2}", ADDRESS))
        .hasMessageContaining("not valid JSON")
        .hasMessageNotContaining("hunter2")
        .hasNoCause();
  }
}
