package io.mycelium.machine.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import io.mycelium.distribution.TextFile;
import io.mycelium.fleet.operator.OperatorWords;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Parses the operator's settings in any encoding that {@link TextFile} reads. */
final class SettingsFile {
  private SettingsFile() {}

  /** The settings, unresolved; none if there is no file. */
  static Config parse(Path file) {
    try {
      byte[] bytes = TextFile.bytes(file);
      // Lenient, since a comment in another encoding does no harm.
      String text = TextFile.lenient(bytes);
      Config config =
          text.equals(new String(bytes, UTF_8))
              ? ConfigFactory.parseFile(file.toFile())
              : ConfigFactory.parseString(
                  text,
                  ConfigParseOptions.defaults()
                      .setOriginDescription(file.toString())
                      .setIncluder(new Siblings(file)));
      if (config.root().render(ConfigRenderOptions.concise()).indexOf(TextFile.INVALID) >= 0) {
        var _ = TextFile.decode(bytes, file);
      }
      return config;
    } catch (NoSuchFileException e) {
      return ConfigFactory.empty();
    } catch (StackOverflowError e) {
      // The library has no limit of its own.
      throw new IllegalArgumentException(
          "%s is nested too deeply; no setting has more than ten levels, so remove the deeper ones"
              .formatted(file),
          e);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "the settings can't be read: " + OperatorWords.reason(e), e);
    }
  }

  /** Finds included files beside the settings, as the library does when it opens a file itself. */
  private record Siblings(Path file) implements ConfigIncluder {
    @Override
    public ConfigIncluder withFallback(ConfigIncluder fallback) {
      return this;
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String name) {
      ConfigParseOptions options =
          ConfigParseOptions.defaults().setAllowMissing(context.parseOptions().getAllowMissing());
      return ConfigFactory.parseFileAnySyntax(file.resolveSibling(name).toFile(), options).root();
    }
  }
}
