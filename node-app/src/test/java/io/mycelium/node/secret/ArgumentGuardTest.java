package io.mycelium.node.secret;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import io.mycelium.api.ComponentId;
import io.mycelium.distribution.bundle.OperationArguments;
import io.mycelium.fleet.api.ApiException;
import io.mycelium.fleet.api.Principal;
import io.mycelium.fleet.api.Role;
import io.mycelium.fleet.routes.FleetFileApi;
import io.mycelium.fleet.routes.JobsApi;
import io.mycelium.fleet.routes.Operation;
import io.mycelium.fleet.routes.SchedulesApi;
import io.mycelium.fleet.routes.ServicesApi;
import io.mycelium.fleet.routes.SettingsApi;
import io.mycelium.fleet.routes.TasksApi;
import io.mycelium.node.api.http.ApiRequest;
import io.mycelium.node.api.http.ApiResponse;
import io.mycelium.node.api.http.Route;
import io.mycelium.node.context.MemoryStore;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ArgumentGuardTest {
  private static final Principal OLGA = new Principal("olga", Role.OPERATOR);

  private final Set<String> publicNames = new HashSet<>();
  private final MemoryStore store = new MemoryStore();
  private FleetSecrets secrets;
  private Principal caller = OLGA;

  @BeforeEach
  void storeSecrets(@TempDir Path folder) {
    MemoryStore active = new MemoryStore();
    secrets =
        new FleetSecrets(
            _ -> store,
            new ActiveKey(_ -> active),
            new SecretKeys(folder.resolve("keys"), _ -> Stream.empty(), _ -> {}),
            new SecureRandom(),
            () -> {});
    Map.of(
            "app/env", "HOST=localhost\nDB_PASSWORD=correct-horse",
            "app/pin", "5432",
            "app/vm1init2", "packages: []",
            "other/user", "analytics",
            "other/key", "live_4eC39HqLyjWDarjt")
        .forEach(
            (path, value) -> {
              String[] parts = path.split("/", -1);
              secrets.set(new ComponentId(parts[0]), parts[1], value.getBytes(UTF_8), OLGA);
            });
    secrets.watch(Runnable::run);
  }

  /** The refusal of a body, which has single quotes for double ones; empty if it is accepted. */
  private String refusal(Operation<?, ?> operation, String body) {
    Route route = Route.responding(operation, _ -> ApiResponse.ok(""));
    byte[] json = body.replace('\'', '"').getBytes(UTF_8);
    try {
      new ArgumentGuard(secrets, () -> publicNames, "ci-bot"::equals)
          .over(List.of(route))
          .getFirst()
          .handler()
          .handle(new ApiRequest(Map.of(), Map.of(), json, false, caller));
      return "";
    } catch (ApiException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private String run(String argument) {
    byte[] input = OperationArguments.input(Optional.empty(), List.of(argument));
    return refusal(
        TasksApi.SUBMIT_TASK,
        "{'component':'app','input':'%s'}".formatted(Base64.getEncoder().encodeToString(input)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "token=made-up-token",
        "GITHUB_TOKEN=abc123",
        "db.password=swordfish",
        "password=123456",
        "apiKey=madeup",
        "client-secret=madeUp1357",
        "db:={\"all\":[{\"password\":\"swordfish\"}]}",
        "url=https://ada:swordfish@db.example/",
        "url=https://a.example/?page=1&token=madeUp1357",
        "text=steps:\n  a:\n    with: {token: madeUp1357}",
        "args:=[\"-v\",\"--password\",\"swordfish\"]",
        "args:=[\"-v\",\"--password=swordfish\"]",
        "env:=[\"DB_PASSWORD=swordfish\"]",
        "env:=[{\"name\":\"DB_PASSWORD\",\"value\":\"swordfish\"}]",
        "command=tool --api-key madeUp1357",
        "config={\"db\": {\"password\": \"swordfish\"}}",
        "config=[\"--token\", \"made-up-token\"]",
        "users:={\"live_4eC39HqLyjWDarjt\":1}",
        "hosts:={\"https://ada:swordfish@db.example/\":1}",
        "password=ci-bot",
        "password=$wordfish2",
        "secret=a1b2-c3d4-e5f6",
        "header=Bearer live_4eC39HqLyjWDarjt"
      })
  void secret_isRefused_withoutBeingQuoted(String argument) {
    assertThat(run(argument))
        .contains("mycelium secret set", "tasks.public-arguments")
        .doesNotContain(argument.substring(argument.length() - 6), "swordfish", "live_");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "max-tokens=100",
        "key=sample",
        "tokenizer=gpt2-large",
        "token=1234567",
        "token=international",
        "eos_token=<|endoftext|>",
        "nextPageToken=Cg8a41xQ7",
        "secret=db-password",
        "secret=k3s-token",
        "userDataSecret=vm1init2",
        "token=ci-bot",
        "args:=[\"--password\",\"--verbose\"]",
        "args:=[\"--no-password\",\"orders\"]",
        "args:=[\"password\",\"username\"]",
        "args:=[\"--password\",\"$PASSWORD\",\"--max-tokens=100\"]",
        "command=pg_dump --no-password orders2024",
        "command=psql --password --dbname=orders2024",
        "text=give --password followed by a value",
        "credentials:={\"user_name1\":\"ada\"}",
        "password-file=db",
        "password=/run/secrets/db",
        "password=",
        "password=$VAR",
        "password=$DB2_PASSWORD",
        "password=$password",
        "args:=[\"--password='$VAR'\"]",
        "ask-password=false",
        "credentials=account2.json",
        "url=https://ada@db.example:5432/a@b",
        "code=token = read_base64token(); password: required",
        "host=localhost",
        "dataset=analytics"
      })
  void ordinaryArgument_isAccepted(String argument) {
    assertThat(run(argument)).isEmpty();
  }

  @Test
  void json_thatIsWrappedInTextAgainAndAgain_doesNotOverflowTheStack() {
    String text = "[]";
    for (int layer = 0; layer < 300; layer++) {
      String escaped = text.replace("\\", "\\u005c").replace("\"", "\\u0022");
      text = "[".repeat(30) + '"' + escaped + '"' + "]".repeat(30);
    }

    assertThat(
            new SecretArguments(Set.of(), _ -> false, _ -> false)
                .refusal("a", TextNode.valueOf(text)))
        .isEmpty();
  }

  @Test
  void guessOfAWeakSecret_getsTheSameAnswerAsAWrongGuess() {
    assertThat(run("word=correct-horse")).isEqualTo(run("word=correct-house")).isEmpty();
  }

  @Test
  void limitedToken_confirmsNoNameOutsideItsComponents() {
    caller = new Principal("lena", Role.OPERATOR, List.of("other"), "");
    assertThat(run("userDataSecret=vm1init2"))
        .isEqualTo(run("userDataSecret=vm1init3"))
        .isNotEmpty();
    assertThat(run("token=ci-bot")).isEqualTo(run("token=ci-bat")).isNotEmpty();

    caller = new Principal("lena", Role.OPERATOR, List.of("app"), "");
    assertThat(run("userDataSecret=vm1init2")).isEmpty();
  }

  @Test
  void everyRequestWithAnInputOrASetting_isChecked() {
    String input = "'input-json':{'word':'live_4eC39HqLyjWDarjt'}";
    String task = "{'component':'app',%s}".formatted(input);
    assertThat(
            List.of(
                refusal(TasksApi.SUBMIT_TASKS, "{'tasks':[{},%s]}".formatted(task)),
                refusal(TasksApi.ADD_RESIDENT, task),
                refusal(ServicesApi.ADD_SERVICE, task),
                refusal(SchedulesApi.ADD_SCHEDULE, "{'task':%s}".formatted(task)),
                refusal(
                    JobsApi.SUBMIT_JOB,
                    "{'task':{'component':'app'},'items':[{%s}]}".formatted(input)),
                refusal(
                    JobsApi.STORE_ITEMS,
                    "{'items':[{'input-json':{'word':'live_4eC39HqLyjWDarjt'}}]}"),
                refusal(
                    FleetFileApi.APPLY_FLEET,
                    "{'schedules':{'a':%s}}".formatted(task.replace("-json", ""))),
                refusal(
                    FleetFileApi.DIFF_FLEET,
                    "{'settings':{'all':{'app:word':'live_4eC39HqLyjWDarjt'}}}"),
                refusal(
                    SettingsApi.CHANGE_SETTING,
                    "{'key':'app:word','value':'live_4eC39HqLyjWDarjt'}")))
        .allMatch(refusal -> refusal.startsWith("'word' has the value of a stored secret"));
  }

  @Test
  void publicName_isAccepted_andSoIsTheValueOfAReplacedSecret() {
    publicNames.add("token");
    assertThat(run("token=madeUp1357") + run("url=/?token=madeUp1357")).isEmpty();

    secrets.set(new ComponentId("other"), "key", "another".getBytes(UTF_8), OLGA);
    secrets.watch(Runnable::run);
    assertThat(run("word=live_4eC39HqLyjWDarjt")).isEmpty();
  }
}
