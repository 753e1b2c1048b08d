package io.mycelium.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.api.FileLists.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FileListsTest {
  private static final String DIGEST = "ab".repeat(32);

  private final List<byte[]> stored = new ArrayList<>();

  private Entry store(byte[] list) {
    stored.add(list);
    return new Entry("", stored.size() - 1, DIGEST);
  }

  private List<Entry> expand(List<Entry> packed) {
    return FileLists.expand(packed, list -> stored.get((int) list.sizeBytes()));
  }

  private static List<Entry> files(int count) {
    return IntStream.range(0, count)
        .mapToObj(n -> new Entry("a b/ü\u2028" + n, n, DIGEST))
        .toList();
  }

  @Test
  void list_holdsAFileOfOneTebibyte() {
    List<Entry> files = List.of(new Entry("a", 1L << 40, DIGEST));

    assertThat(FileLists.decode(FileLists.encode(files))).isEqualTo(files);
  }

  @Test
  void files_beyondTheRoom_becomeLists_thatGiveThemBack() {
    assertThat(FileLists.pack(files(1_000), 1_000, this::store)).isEqualTo(files(1_000));

    List<Entry> lists = FileLists.pack(files(2_001), 1_000, this::store);

    assertThat(lists).extracting(Entry::name).containsExactly("./list-1", "./list-2", "./list-3");
    assertThat(Set.copyOf(expand(lists))).isEqualTo(Set.copyOf(files(2_001)));
    assertThat(expand(List.of(lists.getLast().named("first/./list-3"))))
        .extracting(Entry::name)
        .containsExactly("first/a b/ü\u2028999");
  }

  @Test
  void nameOfAList_isNoNameOfAFile() {
    FileLists.checkPacked(List.of("./list-1", "a/./list-200", "list-1"));

    assertThatThrownBy(() -> FileNames.check(List.of("./list-1"))).hasMessageContaining("'.'");
    assertThatThrownBy(() -> FileLists.checkPacked(List.of(".././list-1")))
        .hasMessageContaining("'..'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"../up", "/etc/passwd", "./list-1", "own", "own/below", "tab\tbed"})
  void list_withANameThatBreaksTheRules_isRefused(String name) {
    Entry list = store(FileLists.encode(List.of(new Entry(name, 1, DIGEST)))).named("./list-1");

    assertThatThrownBy(() -> expand(List.of(new Entry("own", 1, DIGEST), list)))
        .hasMessageContaining("choose another name");
  }

  @Test
  void list_thatIsMalformedOrHuge_isRefused() {
    assertThatThrownBy(() -> expand(List.of(store(new byte[] {'x'}).named("./list-1"))))
        .hasMessageContaining("line 1");
    assertThatThrownBy(() -> expand(List.of(new Entry("./list-1", 1L << 30, DIGEST))))
        .hasMessageContaining("1073741824 bytes");
  }
}
