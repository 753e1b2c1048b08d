package io.mycelium.machine.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The backup operation of the Redis example, with a script in the place of its client. */
final class RedisExampleTest {
  private static final Path SCRIPT = Path.of("../examples/redis/backup.sh").toAbsolutePath();
  private static final String REFUSE = "echo 'Could not connect: Connection refused' >&2; exit 1";

  @TempDir private Path state;

  private int backUp(String client) throws IOException, InterruptedException {
    Files.writeString(Files.createDirectory(state.resolve("db")).resolve("rows"), "at rest");
    Files.writeString(state.resolve("password"), "word");
    Files.setPosixFilePermissions(
        Files.writeString(state.resolve("redis-cli"), "#!/bin/sh\n" + client),
        PosixFilePermissions.fromString("rwx------"));
    ProcessBuilder shell = new ProcessBuilder("sh", SCRIPT.toString()).directory(state.toFile());
    shell
        .environment()
        .putAll(
            Map.of(
                "PATH",
                state + ":/usr/bin:/bin",
                "MYCELIUM_STATE",
                state.toString(),
                "MYCELIUM_SECRETS",
                state.toString(),
                "PORT",
                "1"));
    return shell.start().waitFor();
  }

  @Test
  void backup_whileRedisRuns_asksItForASnapshot() throws Exception {
    assertThat(backUp("[ $3 = ping ] || echo snapshot >\"$4\"")).isZero();
    assertThat(state.resolve("mycelium-backup/db").toFile().list())
        .containsExactly("appendonly.aof");
  }

  @Test
  void backup_whileRedisIsDown_copiesItsFiles() throws Exception {
    assertThat(backUp(REFUSE)).isZero();
    assertThat(state.resolve("mycelium-backup/db/rows")).hasContent("at rest");
  }

  @Test
  void backup_whenRedisStartsMeanwhile_fails() throws Exception {
    assertThat(backUp("[ -e started ] && exit; touch started; " + REFUSE)).isNotZero();
  }
}
