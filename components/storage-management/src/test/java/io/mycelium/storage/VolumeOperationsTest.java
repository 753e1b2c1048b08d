package io.mycelium.storage;

import static io.mycelium.storage.volume.VolumeException.FIELDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.api.HttpRoutes;
import io.mycelium.kit.harness.ComponentHarness;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class VolumeOperationsTest {
  @RegisterExtension
  final ComponentHarness node =
      ComponentHarness.of("io.mycelium.storage.AttachingComponent").withDataQuota(41 << 20);

  private String run(String operation, String input) {
    return node.run(operation, input.replace('\'', '"')).replace('"', '\'');
  }

  private String refusal(String operation, String input) {
    return node.submit(operation, input.replace('\'', '"')).failure();
  }

  /** Writes a byte of the volume {@code data}, and returns its file. */
  private Path write(long offset, int value) throws IOException {
    Path file = Path.of(run("attach", "{'user':'a'}"));
    try (FileChannel channel = FileChannel.open(file, WRITE)) {
      channel.write(ByteBuffer.wrap(new byte[] {(byte) value}), offset);
    }
    run("detach", "{'user':'a'}");
    return file;
  }

  private byte[] content() throws IOException {
    byte[] content = Files.readAllBytes(Path.of(run("attach", "{'user':'a'}")));
    run("detach", "{'user':'a'}");
    return content;
  }

  private List<Path> files(String ending) throws IOException {
    try (Stream<Path> files = Files.list(Path.of(run("folder", "")))) {
      return files.filter(it -> it.toString().endsWith(ending)).toList();
    }
  }

  @Test
  void file_thatIsShortForeignOlderOrMissing_isRefusedUntilItIsRecovered() throws IOException {
    run("create", "{'name':'other','size':'2MiB'}");
    byte[] foreign = Files.readAllBytes(files(".raw").getFirst());
    run("create", "{'name':'data','size':'2MiB'}");
    byte[] older = Files.readAllBytes(write(0, 1));
    Path file = write(0, 2);
    run("snapshot", "{'name':'data','snapshot':'s'}");
    String fromCopy = "{'name':'data','from':'%s'}".formatted(node.members().self().node().value());

    Files.write(file, older);
    assertThat(run("list", "{}")).contains("unavailable", "is older than");
    Files.write(file, foreign);
    assertThat(refusal("attach", "{'user':'a'}")).contains("belongs to another volume");
    assertThat(refusal("recover", fromCopy)).contains("--from-file");
    Files.delete(file);
    assertThat(refusal("verify", "{'name':'data'}")).contains("is missing", "volume recover");
    Files.write(file, Arrays.copyOf(older, 1 << 20));
    assertThat(refusal("expand", "{'name':'data','size':'3MiB'}")).contains("is too short");
    assertThat(refusal("snapshot", "{'name':'data','snapshot':'t'}")).contains("is too short");
    assertThat(file).hasSize(1 << 20);

    assertThat(run("recover", fromCopy)).contains("healthy", "zeroes from byte 1048576");
    assertThat(content()).hasSize(2 << 20).startsWith(1, 0);
    assertThat(run("recover", "{'name':'data','from-snapshot':'s'}")).contains("has set aside");
    assertThat(content()).startsWith(2, 0);
    assertThat(Files.readAllBytes(files(".aside").getFirst())).startsWith(1, 0);
    run("delete", "{'name':'data'}");
    assertThat(files(".aside")).isEmpty();
  }

  @Test
  void snapshot_needsRoomForItsData_andIsCheckedWhenItIsRead() throws IOException {
    run("create", "{'name':'data','size':'30MiB'}");
    var _ = write((30 << 20) - 1, 7);

    run("snapshot", "{'name':'data','snapshot':'s'}");
    run("delete", "{'name':'data'}");
    run("create", "{'name':'data','from-snapshot':'s'}");
    assertThat(content()).hasSize(30 << 20).endsWith(0, 7);
    assertThat(refusal("snapshot", "{'name':'data','snapshot':'s'}")).contains("an earlier data");

    run("delete", "{'name':'data'}");
    Path file = files(".blocks").getFirst();
    byte[] whole = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(whole, whole.length - 16));
    assertThat(refusal("create", "{'name':'x','from-snapshot':'s'}")).contains("ends too early");
    whole[100]++;
    Files.write(file, whole);
    assertThat(refusal("create", "{'name':'x','from-snapshot':'s'}")).contains("wrong checksum");
    assertThat(files("")).containsExactly(file);
  }

  private String beginImport() {
    String answer = node.run("import", "{\"name\":\"s\",\"size\":1048576}");
    return "/snapshots/s/content?id=%s&offset="
        .formatted(FIELDS.read(answer.getBytes(UTF_8)).text("id"));
  }

  private int post(String target, byte[] body) {
    return node.http().request("POST", target, body).status();
  }

  @Test
  void import_thatWasInterrupted_isBegunAnew_andOnlyOperatorsExport() throws IOException {
    String interrupted = beginImport();
    assertThat(post(interrupted + 0, new byte[] {9})).isEqualTo(200);
    assertThat(run("list", "{'snapshots':true}")).contains("'items':[]");

    String route = beginImport();
    assertThat(post(interrupted + 0, new byte[] {9})).isEqualTo(409);
    assertThat(post(route + (1 << 20), new byte[] {5})).isEqualTo(409);
    assertThat(post(route + 1, new byte[] {5})).isEqualTo(200);
    assertThat(post(route + 2, new byte[0])).isEqualTo(200);

    run("create", "{'name':'data','from-snapshot':'s'}");
    assertThat(content()).startsWith(0, 5, 0);
    assertThat(refusal("import", "{'name':'s','size':1}")).contains("snapshot s exists");
    assertThat(node.http().get("/snapshots/s/content").body())
        .isEqualTo(Files.readAllBytes(files(".blocks").getFirst()));
    assertThat(node.http().as(HttpRoutes.Role.VIEWER).get("/snapshots/s/content").status())
        .isEqualTo(403);
    String check = "{'node':'%s','step':'check'}".formatted(node.members().self().node().value());
    assertThat(run("mycelium.drain", check)).contains("'last':['volume data','snapshot s']");
  }

  @Test
  void operations_canBeRepeated_andRefuseWhatDoesNotFit() {
    assertThat(run("create", "{'name':'Data','size':'7.5 mib'}")).contains("'size':'8 MiB'");
    assertThat(run("create", "{'name':'data','size':'8MiB'}")).contains("'state':'healthy'");
    assertThat(refusal("create", "{'name':'data','size':'9MiB'}")).contains("exists with another");
    assertThat(refusal("create", "{'name':'../x','size':'1MiB'}")).contains("'../x' must be");
    assertThat(refusal("create", "{'name':'x','size':'10'}")).contains("from 1 MiB to 16 TiB");
    assertThat(refusal("create", "{'name':'x','size':'1 GB'}")).contains("MiB, GiB or TiB");
    assertThat(refusal("create", "{'name':'x','size':'1GiB'}")).contains("room for 25 MiB");

    assertThat(run("snapshot", "{'name':'data','snapshot':'s'}")).contains("'volume':'data'");
    assertThat(run("expand", "{'name':'data','size':'16MiB'}")).contains("'size':'16 MiB'");
    assertThat(refusal("expand", "{'name':'data','size':'8MiB'}")).contains("can't shrink");
    assertThat(refusal("create", "{'name':'x','size':'18MiB','from-volume':'data'}"))
        .as("the empty snapshot takes no quota")
        .contains("room for 17 MiB");
    assertThat(run("delete", "{'name':'data'}")).isEqualTo("{'deleted':true}");
    assertThat(run("delete", "{'name':'data'}")).isEqualTo("{'deleted':false}");

    assertThat(refusal("create", "{'name':'x','size':'4MiB','from-snapshot':'s'}"))
        .contains("at least 8 MiB");
    assertThat(run("create", "{'name':'b','size':'20MiB','from-snapshot':'s'}")).contains("20 MiB");
    assertThat(refusal("snapshot", "{'name':'b','snapshot':'s'}")).contains("of volume data");
    assertThat(run("list", "{}")).contains("'name':'b'").containsOnlyOnce("'name'");
    assertThat(run("delete-snapshot", "{'name':'s'}")).isEqualTo("{'deleted':true}");
    assertThat(run("list", "{'snapshots':true}")).contains("'items':[]");
  }
}
