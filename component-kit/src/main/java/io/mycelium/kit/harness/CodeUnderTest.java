package io.mycelium.kit.harness;

import io.mycelium.api.ComponentId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.Declaration;
import io.mycelium.distribution.bundle.Extras;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.distribution.bundle.PreparedBundle;
import io.mycelium.distribution.bundle.Service;
import io.mycelium.runtime.services.Contract;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The code and metadata of the component under test, as a node would receive them.
 *
 * @param component its name
 * @param version its version
 * @param mainClass the class that implements it, or the entry function of its WebAssembly module
 * @param files its own jar and its libraries, or that module
 * @param isolation its minimum isolation tier
 * @param memoryBytes the memory that it is expected to use; 0 for unspecified
 * @param provides the services that it may offer
 * @param requires the services that it needs
 * @param permissions the permissions in its manifest; all of them if there is no manifest
 */
record CodeUnderTest(
    ComponentId component,
    Version version,
    String mainClass,
    List<Path> files,
    Isolation isolation,
    long memoryBytes,
    List<Contract> provides,
    List<Contract> requires,
    List<String> permissions) {
  private static final ComponentId UNNAMED = new ComponentId("component-under-test");
  private static final Version FIRST = Version.parse("1.0.0");

  /** Takes the component from the test's class or module path; writes jars into the folder. */
  static CodeUnderTest onPath(String mainClass, Path folder) {
    return new CodeUnderTest(
        UNNAMED,
        FIRST,
        mainClass,
        new ModulesOnPath(folder).jarsOf(mainClass),
        Isolation.LAYER,
        0,
        List.of(),
        List.of(),
        Extras.PERMISSIONS);
  }

  /** The same code as another version. */
  CodeUnderTest withVersion(Version other) {
    return new CodeUnderTest(
        component,
        other,
        mainClass,
        files,
        isolation,
        memoryBytes,
        provides,
        requires,
        permissions);
  }

  /** The same code with another declared memory. */
  CodeUnderTest withMemory(long bytes) {
    return new CodeUnderTest(
        component, version, mainClass, files, isolation, bytes, provides, requires, permissions);
  }

  /** A copy with the services that the test has declared added. */
  CodeUnderTest with(HarnessServices services) {
    return new CodeUnderTest(
        component,
        version,
        mainClass,
        files,
        isolation,
        memoryBytes,
        Stream.concat(provides.stream(), services.provides().stream()).toList(),
        Stream.concat(requires.stream(), services.requires().stream()).toList(),
        permissions);
  }

  /** Reads the component from a prepared bundle folder. */
  static CodeUnderTest prepared(Path folder) {
    if (!Files.isDirectory(folder)) {
      throw new IllegalStateException(
          "%s is not there: the goal 'bundle' prepares it in the phase 'package', so that the test"
                  .formatted(folder.toAbsolutePath())
              + " must run after that, for example in 'integration-test'");
    }
    try {
      PreparedBundle bundle = PreparedBundle.read(folder);
      Declaration declared = bundle.declaration();
      String code = declared.isolation().codeSuffix();
      return new CodeUnderTest(
          declared.component(),
          declared.version(),
          declared.mainClass(),
          bundle.files().values().stream().filter(file -> file.toString().endsWith(code)).toList(),
          declared.isolation(),
          declared.memoryBytes(),
          contracts(declared.provides()),
          contracts(declared.requires()),
          declared.extras().permissions());
    } catch (IOException e) {
      throw new UncheckedIOException(folder + " can't be read", e);
    }
  }

  private static List<Contract> contracts(List<Service> services) {
    return services.stream().map(each -> new Contract(each.contract(), each.range())).toList();
  }
}
