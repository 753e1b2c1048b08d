package io.mycelium.cli.notify;

import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.operator.RefusedException;
import io.mycelium.fleet.routes.NotifyApi.WebhookBody;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe a webhook. */
final class WebhookOptions {
  private static final int MAX_FILE_BYTES = 12 * 1024;

  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "Where to post. It is stored as a secret, but other users can see arguments.")
  private @Nullable String url;

  @Option(
      names = "--url-file",
      paramLabel = "FILE",
      description = "Reads the URL from a file instead; - reads standard input.")
  private @Nullable Path file;

  @Option(
      names = "--format",
      paramLabel = "FORM",
      description = "json (default) for your own receiver, or text for Slack and Mattermost.")
  private @Nullable String format;

  @Option(
      names = "--problems",
      negatable = true,
      description =
          "Whether it is told of problems (default), and not only of the jobs that name it.")
  private @Nullable Boolean problems;

  @Option(
      names = "--heartbeat",
      paramLabel = "TIME",
      description =
          "Also posts this often, such as 5min, while the fleet can record work; 0s turns that off.")
  private @Nullable String heartbeat;

  @Option(
      names = "--replace",
      description =
          "Changes a webhook of this name. It keeps its key, its waiting messages and the options that are not given.")
  private boolean replace;

  WebhookBody body(String name) {
    if ((url != null && file != null) || (url == null && file == null && !replace)) {
      throw new RefusedException("give either --url URL or --url-file FILE");
    }
    if (heartbeat != null && heartbeat.isBlank()) {
      throw new RefusedException("--heartbeat is empty; give a time such as 5min, or 0s for none");
    }
    String given = file == null ? url : read(file);
    if (given != null && given.isBlank()) {
      throw new RefusedException("the URL is empty; give one like https://HOST/PATH");
    }
    return new WebhookBody(
        name, given == null ? "" : given.strip(), format, problems, replace, heartbeat);
  }

  private static String read(Path file) {
    try (InputStream in = file.toString().equals("-") ? System.in : Files.newInputStream(file)) {
      return TextFile.decode(in.readNBytes(MAX_FILE_BYTES), file);
    } catch (IOException e) {
      throw new RefusedException(
          "the file of --url-file can't be read: " + RefusedException.reason(e), e);
    }
  }
}
