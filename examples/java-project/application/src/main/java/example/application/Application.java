package example.application;

import io.mycelium.host.ComponentHost;
import java.net.URI;
import java.nio.file.Path;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Has one host for its whole life, which Spring closes at the end. */
@SpringBootApplication
public class Application {
  public static void main(String[] arguments) {
    SpringApplication.run(Application.class, arguments);
  }

  @Bean
  ComponentHost host(
      @Value("${components.root}") String rootKeyId,
      @Value("${components.source}") URI source,
      @Value("${components.directory:var/components}") String directory) {
    return ComponentHost.builder()
        .trust(rootKeyId)
        .source(source)
        .directory(Path.of(directory))
        .start();
  }
}
