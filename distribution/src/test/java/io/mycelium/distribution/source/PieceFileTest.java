package io.mycelium.distribution.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.mycelium.distribution.delta.PieceList;
import io.mycelium.distribution.download.SignedSample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PieceFileTest {
  @TempDir Path made;
  @TempDir Path folder;

  @Test
  void put_intoAFolder_writesTheListOfThePiecesBeside() throws IOException {
    SignedSample sample = SignedSample.in(made, 1_500_000);
    try (DirectoryTarget target = new DirectoryTarget(folder)) {
      target.put(sample.layout(), sample.file());
    }

    Path file = folder.resolve("acme.hello-1.2.3.pieces");
    assertThat(file).isEqualTo(PieceFile.of(folder.resolve("acme.hello-1.2.3.bundle")));
    PieceList list =
        PieceList.decode(
            Files.readAllBytes(file), sample.layout().root(), sample.layout().contentBytes());
    assertThat(list.encoded(sample.layout().root())).isEqualTo(Files.readAllBytes(file));
    assertThat(folder).isDirectoryNotContaining("glob:**.partial");
  }

  @Test
  void put_ofWhatIsThere_writesTheListOnlyWhereItIsMissing() throws IOException {
    SignedSample sample = SignedSample.in(made, 1_500_000);
    Path list = folder.resolve("acme.hello-1.2.3.pieces");
    try (DirectoryTarget target = new DirectoryTarget(folder)) {
      assertThat(target.put(sample.layout(), sample.file())).isTrue();
      byte[] written = Files.readAllBytes(list);
      Files.write(list, new byte[1]);
      assertThat(target.put(sample.layout(), sample.file())).isFalse();
      assertThat(list).as("written again").hasBinaryContent(new byte[1]);

      Files.delete(list);
      assertThat(target.put(sample.layout(), sample.file())).isFalse();
      assertThat(list).hasBinaryContent(written);
    }
  }

  @Test
  void put_ofLittle_writesNone() throws IOException {
    SignedSample sample = SignedSample.in(made);
    try (DirectoryTarget target = new DirectoryTarget(folder)) {
      target.put(sample.layout(), sample.file());
    }

    assertThat(folder).isDirectoryNotContaining("glob:**.pieces");
  }
}
