package io.mycelium.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mycelium.host.HostException.Reason;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The types that {@code acquire} accepts in the methods of a contract. */
public final class ContractsTest extends HostFixture {
  /** An ordinary class. */
  public static final class Documents {}

  /** A record that holds a stream. */
  public record Upload(String name, InputStream content) {}

  /** An interface that records may implement. */
  public interface Shape {}

  /** A record that holds itself. */
  public record Tree(List<Tree> children, Shape shape) {}

  /** A contract as PF4J allows it. */
  public interface Feed {
    String name();

    void accept(Documents documents);

    Map<String, List<? extends File>> files();

    void store(Upload[] uploads);

    ArrayDeque<String> names();

    void read(Path file);
  }

  /** A contract whose abstract methods can all be called. */
  public interface Values {
    Tree plant(Object any, Number number, byte[][] bytes, Collection<? extends Shape> shapes);

    Optional<Instant> when(DayOfWeek day, UUID id, BigDecimal price, OptionalInt count);

    <T> T same(T value, Character letter, Boolean flag, Long number, CharSequence text);

    default void read(File file) {}
  }

  @Test
  void acquire_withTypesThatCantBePassed_namesEachMethod_andLoadsNothing() throws IOException {
    publisher.publish("greeter", "1.0.0");
    ComponentHost host = start(builder());

    assertThatThrownBy(() -> host.acquire("greeter", "^1", Feed.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(
            "accept uses " + Documents.class.getName(),
            "files uses java.io.File",
            "store uses java.io.InputStream in " + Upload.class.getName() + ".content",
            "names uses java.util.ArrayDeque",
            "read uses java.nio.file.Path",
            "records",
            "leave the method out")
        .hasMessageNotContaining("name uses");
    assertThat(events("load-started", "greeter 1.0.0")).isEmpty();
  }

  @Test
  void acquire_withTypesThatMayBePassed_asksTheComponent() throws IOException {
    publisher.publish("greeter", "1.0.0");
    ComponentHost host = start(builder());

    assertFails(Reason.NOT_FOUND, () -> host.acquire("greeter", "^1", Values.class))
        .contains("does not provide");
  }
}
