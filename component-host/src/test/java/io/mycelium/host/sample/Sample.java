package io.mycelium.host.sample;

import static org.awaitility.Awaitility.await;

import io.mycelium.api.Component;
import io.mycelium.api.ComponentContext;
import io.mycelium.api.TaskContext;
import io.mycelium.api.Version;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A component whose conduct the resource {@code traits.txt} of its bundle sets. */
public final class Sample implements Component, Greeter, Speller {
  private final CountDownLatch released = new CountDownLatch(1);
  private List<String> traits = List.of();
  private @Nullable ComponentContext context;

  @Override
  public void start(ComponentContext given) throws Exception {
    context = given;
    try (InputStream in = Objects.requireNonNull(Sample.class.getResourceAsStream("/traits.txt"))) {
      traits = List.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).split(" ", -1));
    }
    if (traits.contains("throws")
        || Files.deleteIfExists(given.data().path().resolve("throw-once"))) {
      throw new IllegalStateException("no licence file");
    }
    if (traits.contains("hangs")) {
      released.await();
    }
    if (traits.contains("leaks")) {
      System.getProperties().put("sample.leak-" + given.generation(), List.of(this));
    }
    if (traits.contains("speller")) {
      var _ = given.services().offer(Speller.class, this);
    } else {
      var _ = given.services().offer(Greeter.class, this);
    }
  }

  @Override
  public Greeting greet(String name) {
    ComponentContext own = Objects.requireNonNull(context);
    String text =
        switch (name) {
          case "throw" -> throw new IllegalArgumentException("nobody is called that");
          case "wait" -> await(own);

          case "exit" -> {
            Runtime.getRuntime().halt(3);
            yield "";
          }
          case "thread" -> thread();
          case "worker" -> throw new CompletionException(new InterruptedException("a worker"));
          case "pid" -> Long.toString(ProcessHandle.current().pid());
          case "module" -> String.valueOf(Sample.class.getModule().getName());
          case "pekko" -> finds("org.apache.pekko.actor.ActorSystem");
          case "messaging" -> own.messaging().toString();
          case "setting" -> own.configuration().text("greeting", "none");
          default ->
              "hello "
                  + (traits.contains("spells")
                      ? own.services().require(Speller.class).spell(name)
                      : name);
        };
    return new Greeting(own.component().value(), own.version().toString(), text);
  }

  private String thread() {
    if (traits.contains("remembers")) {
      Memory.keep(this);
    }
    Thread current = Thread.currentThread();
    return "%s, own loader: %s"
        .formatted(
            current.getName(),
            Sample.class.getClassLoader().equals(current.getContextClassLoader()));
  }

  private static String finds(String type) {
    try {
      return Class.forName(type).getName();
    } catch (ClassNotFoundException e) {
      return "not visible";
    }
  }

  /** Waits until the file {@code go} is in the data directory. */
  private String await(ComponentContext own) {
    Path data = own.data().path();
    try {
      Files.writeString(data.resolve("waiting"), "");
      while (!Files.exists(data.resolve("go")) && !released.await(10, TimeUnit.MILLISECONDS)) {
        Thread.onSpinWait();
      }
      return "waited";
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public String spell(String name) {
    return name + " by " + Objects.requireNonNull(context).version();
  }

  @Override
  public byte[] run(TaskContext task) {
    if (task.input().length == 0) {
      throw new IllegalArgumentException("nothing to echo");
    }
    return task.input();
  }

  @Override
  public Optional<Duration> defer(Version next) {
    return traits.contains("defers") ? Optional.of(Duration.ofMinutes(1)) : Optional.empty();
  }

  @Override
  public void stop() throws IOException {
    ComponentContext own = Objects.requireNonNull(context);
    Files.writeString(
        own.data().path().resolve("stopped"),
        traits.contains("spells") ? own.services().require(Speller.class).spell("bye") : "bye");
  }
}
