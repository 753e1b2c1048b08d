package io.mycelium.fleet.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.fleet.api.ApiError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The declarations of routes, and the calls that clients make from them. */
final class OperationTest {
  private static List<Operation<?, ?>> declared() throws IOException, ReflectiveOperationException {
    List<Operation<?, ?>> all = new ArrayList<>();
    try (var files =
        Files.newDirectoryStream(Path.of("src/main/java/io/mycelium/fleet/routes"), "*Api.java")) {
      for (Path file : files) {
        String name = file.getFileName().toString().replace(".java", "");
        for (var field : Class.forName(Operation.class.getPackageName() + "." + name).getFields()) {
          if (field.get(null) instanceof Operation<?, ?> operation) {
            all.add(operation);
          }
        }
      }
    }
    assertThat(all).contains(TasksApi.SUBMIT_TASK, FilesApi.GET_FILE);
    return all;
  }

  @Test
  void operations_differInTheirIdsAndPaths() throws Exception {
    List<Operation.Name> names = declared().stream().map(Operation::name).toList();

    assertThat(names.stream().map(Operation.Name::id)).doesNotHaveDuplicates();
    assertThat(names.stream().map(name -> name.method() + name.path().replaceAll("\\{.*?}", "*")))
        .doesNotHaveDuplicates();
  }

  @Test
  void operations_withABody_arePostsWithASizeLimit() throws Exception {
    assertThat(declared())
        .filteredOn(operation -> !operation.request().equals(Body.NONE))
        .allMatch(
            operation -> operation.name().method().equals("POST") && operation.maxBodyBytes() > 0);
  }

  @Test
  void errors_keepTheirReleasedCodesAndStatuses() {
    assertThat(Stream.of(ApiError.values()).map(error -> error.status() + " " + error.code()))
        .contains(
            "400 invalid",
            "400 needs-ports",
            "401 unauthenticated",
            "403 forbidden",
            "404 not-found",
            "405 method-not-allowed",
            "409 conflict",
            "413 too-large",
            "429 overloaded",
            "500 internal",
            "503 unavailable",
            "503 not-ready");
  }

  @Test
  void call_encodesItsValues_andLeavesOutNull() {
    assertThat(
            FilesApi.GET_FILE_CONTENT
                .at("a/b c")
                .query("offset", null)
                .query("task", "é&+")
                .target())
        .isEqualTo("/v1/files/a%2Fb%20c/content?task=%C3%A9%26%2B");
  }

  @Test
  void call_thatDoesNotFitTheDeclaration_isRefused() {
    assertThatThrownBy(() -> TasksApi.CANCEL_TASK.at()).hasMessageContaining("takes [task]");
    assertThatThrownBy(() -> TasksApi.CANCEL_TASK.at(" ")).hasMessageContaining("name is required");
    assertThatThrownBy(() -> TasksApi.CANCEL_TASK.at("t").query("force", true))
        .hasMessageContaining("no parameter 'force'");
  }
}
