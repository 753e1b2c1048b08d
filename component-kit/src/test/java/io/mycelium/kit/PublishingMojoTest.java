package io.mycelium.kit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.ComponentId;
import io.mycelium.distribution.source.StatementFile;
import io.mycelium.distribution.trust.KeyFiles;
import io.mycelium.distribution.trust.SigningKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.apache.maven.artifact.DefaultArtifact;
import org.apache.maven.artifact.handler.DefaultArtifactHandler;
import org.apache.maven.model.Model;
import org.apache.maven.plugin.MojoFailureException;
import org.apache.maven.project.MavenProject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The goal {@code bundle} with {@code mycelium.to}. */
final class PublishingMojoTest {
  @TempDir private Path temp;

  @Test
  void bundle_withAKeyAndAFolder_isPublishedOncePerVersion() throws Exception {
    Path site = temp.resolve("site");
    BundleMojo mojo = module();
    mojo.to = "site";
    assertThatThrownBy(mojo::execute).hasMessageContaining("-Dmycelium.key=FILE");
    SigningKey key = SigningKey.generate(new SecureRandom());
    KeyFiles.writePrivate(temp.resolve("acme.key"), key);
    mojo.key = temp.resolve("acme.key").toFile();

    mojo.execute();
    mojo.memory = "1 MiB";

    assertThatThrownBy(mojo::execute)
        .isInstanceOf(MojoFailureException.class)
        .hasMessageContaining("give it a new version");
    assertThat(site.resolve("hello-1.2.3.bundle")).isRegularFile();
    assertThat(
            StatementFile.read(site.resolve(StatementFile.NAME), key.id())
                .releases(new ComponentId("hello")))
        .hasSize(1);
  }

  private BundleMojo module() throws Exception {
    Path target = Files.createDirectory(temp.resolve("target"));
    var jar =
        new DefaultArtifact(
            "acme", "hello", "1", "runtime", "jar", null, new DefaultArtifactHandler("jar"));
    jar.setFile(TestJars.named(target.resolve("hello.jar"), "acme", "acme.Hello").toFile());
    BundleMojo mojo = new BundleMojo(_ -> null);
    mojo.project = new MavenProject(new Model());
    mojo.project.setFile(temp.resolve("pom.xml").toFile());
    mojo.project.setArtifact(jar);
    mojo.buildDirectory = target.toFile();
    mojo.component = "hello";
    mojo.version = "1.2.3";
    mojo.mainClass = "acme.Hello";
    mojo.api = "^0.1.0";
    return mojo;
  }
}
