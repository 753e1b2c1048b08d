package io.mycelium.kit.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mycelium.api.Audit;
import io.mycelium.api.NodeId;
import io.mycelium.api.NotAvailableException.Facility;
import io.mycelium.api.Registration;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.Isolation;
import io.mycelium.runtime.UnloadOutcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that runs one component on a new test node for each test. It loads the
 * component in the tier of its manifest and provides a node's facilities. After the test, it
 * unloads the component, and fails the test if the unload can't be verified.
 *
 * <pre>{@code
 * @RegisterExtension
 * final ComponentHarness node = ComponentHarness.of("acme.hello.Hello");
 *
 * @Test
 * void greet_ofAName_greets() {
 *   assertThat(node.run("greet", "{\"name\": \"Ada\"}")).isEqualTo("{\"greeting\":\"Hello, Ada\"}");
 * }
 * }</pre>
 *
 * <p>Failures in the component are reported as text, because its classes are loaded separately from
 * the test's, even where they have the same name.
 */
public final class ComponentHarness implements BeforeEachCallback, AfterEachCallback {
  private final Map<String, String> secrets = new LinkedHashMap<>();
  private HarnessPlan plan;
  private @Nullable HarnessNode node;
  private @Nullable HarnessSlot slot;

  private ComponentHarness(HarnessPlan plan) {
    this.plan = plan;
  }

  /**
   * Tests a component from the test's class or module path, with the modules that it requires. If
   * its libraries are not all declared or can't be modules, it gets the test's path as a class
   * path.
   */
  public static ComponentHarness of(String mainClass) {
    return new ComponentHarness(HarnessPlan.of(folder -> CodeUnderTest.onPath(mainClass, folder)));
  }

  /** Tests the bundle that the goal {@code bundle} has prepared, such as {@code target/bundle}. */
  public static ComponentHarness ofPrepared(Path folder) {
    return new ComponentHarness(HarnessPlan.of(jars -> CodeUnderTest.prepared(folder)));
  }

  /**
   * Sets the minimum isolation tier, as an operator would. With {@link Isolation#PROCESS}, each
   * slot runs in its own JVM. By default the manifest decides.
   *
   * @throws IllegalArgumentException for {@link Isolation#WASM}, which depends on the build
   */
  public ComponentHarness withIsolation(Isolation minimum) {
    if (minimum == Isolation.WASM) {
      throw new IllegalArgumentException(
          "isolation 'wasm' is determined by how a component is built and can't be"
              + " requested: use ofPrepared with the folder of its module");
    }
    plan = plan.withIsolation(minimum);
    return this;
  }

  /**
   * Sets the component's memory, as its manifest would. In the tier {@code process}, that is the
   * heap of its JVM; in a layer, the component shares the heap of the test.
   */
  public ComponentHarness withMemory(long bytes) {
    if (bytes <= 0) {
      throw new IllegalArgumentException("a memory of %d bytes; name at least 1".formatted(bytes));
    }
    plan = plan.withMemory(bytes);
    return this;
  }

  /** Sets a setting before the component is loaded; {@link #settings} changes it later. */
  public ComponentHarness withSetting(String key, String value) {
    plan = plan.withSetting(key, value);
    return this;
  }

  /** Sets a secret before the component is loaded; {@link #secrets} changes it later. */
  public ComponentHarness withSecret(String name, String value) {
    secrets.put(name, value);
    return this;
  }

  /**
   * Fault: the node lacks a facility, so the component's request for it throws.
   *
   * @throws IllegalArgumentException for {@link Facility#SERVICES}, which every node has
   */
  public ComponentHarness lacking(Facility facility) {
    if (facility == Facility.SERVICES) {
      throw new IllegalArgumentException(
          "facility SERVICES can't be withheld: leave out the service instead");
    }
    plan = plan.withLacking(facility);
    return this;
  }

  /**
   * Declares that the component offers a service, as its manifest would. A prepared bundle already
   * has this declaration.
   *
   * @param contract the service's interface, on the test's path
   * @param range the versions of the contract that the component implements
   */
  public ComponentHarness providing(Class<?> contract, String range) {
    plan = plan.withServices(plan.services().withProvided(HarnessServices.named(contract, range)));
    return this;
  }

  /** Declares that the component needs a service, as its manifest would. */
  public ComponentHarness requiring(Class<?> contract, String range) {
    plan = plan.withServices(plan.services().withRequired(HarnessServices.named(contract, range)));
    return this;
  }

  /**
   * Offers a stub for another component's service before the component is loaded. As between
   * components, arguments and results are copied, and exceptions are passed as text.
   *
   * @param implementation the stub; make it slow or failing to inject a fault
   */
  public <S> ComponentHarness withService(Class<S> contract, String version, S implementation) {
    plan =
        plan.withServices(
            plan.services()
                .withStub(
                    new HarnessServices.Stub<>(contract, Version.parse(version), implementation)));
    return this;
  }

  /** Sets the quota of the component's data directory. */
  public ComponentHarness withDataQuota(long bytes) {
    plan = plan.withDataQuota(bytes);
    return this;
  }

  /** Limits how long the component may take to start; a node gives it 30 s. */
  public ComponentHarness withStartLimit(Duration limit) {
    plan = plan.withStartLimit(limit);
    return this;
  }

  /** Sets how long to wait for an unload to be verified; the default is 10 s. */
  public ComponentHarness withUnloadLimit(Duration limit) {
    plan = plan.withUnloadLimit(limit);
    return this;
  }

  /** Disables the automatic load, so that the test can call {@link #load} and see it fail. */
  public ComponentHarness loadedByTheTest() {
    plan = plan.loadedByTheTest();
    return this;
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    open();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    close();
  }

  void open() {
    node = HarnessNode.open(plan);
    secrets.forEach((name, value) -> secrets().set(name, value.getBytes(UTF_8)));
    if (plan.loadsAtOnce()) {
      load();
    }
  }

  void close() {
    HarnessNode closing = node;
    node = null;
    slot = null;
    Optional<String> leaks = closing == null ? Optional.empty() : closing.close();
    if (leaks.isPresent()) {
      throw new AssertionError(leaks.get());
    }
  }

  private HarnessNode node() {
    HarnessNode current = node;
    if (current == null) {
      throw new IllegalStateException(
          "no test runs: is the harness in a field with @RegisterExtension?");
    }
    return current;
  }

  /** The slot that was loaded last by {@link #load} or {@link #restart}. */
  public HarnessSlot slot() {
    HarnessNode _ = node();
    HarnessSlot current = slot;
    if (current == null) {
      throw new IllegalStateException("the component is not loaded: call load()");
    }
    return current;
  }

  /**
   * Loads and starts the component.
   *
   * @throws io.mycelium.runtime.LoadException when that is refused or fails, as on a node
   */
  public HarnessSlot load() {
    HarnessSlot loaded = node().load(node().code());
    slot = loaded;
    return loaded;
  }

  /** Loads the same code as another version, next to the loaded slots. */
  public HarnessSlot loadBeside(String version) {
    return node().load(node().code().withVersion(Version.parse(version)));
  }

  /** Loads another prepared bundle, next to the loaded slots. */
  public HarnessSlot loadBeside(Path prepared) {
    return node().load(CodeUnderTest.prepared(prepared));
  }

  /**
   * Loads the component on another node, which becomes a member. That node has its own data
   * directory, key and ports, and shares everything else with the node of the test.
   */
  public HarnessSlot loadOn(NodeId other) {
    return node().load(node().code(), other);
  }

  /** Unloads a slot, even with running tasks, and waits until it is verified or leaked. */
  public UnloadOutcome unload(HarnessSlot unloaded) {
    return node().unload(unloaded);
  }

  /**
   * Fault: restarts the node, which stops any running tasks. The data directory and the store are
   * kept.
   */
  public HarnessSlot restart() {
    UnloadOutcome _ = unload(slot());
    return load();
  }

  /** Runs an operation to its end and returns the result as text; fails the test otherwise. */
  public String run(String operation, String json) {
    return slot().run(operation, json);
  }

  /** Starts an operation and returns at once. */
  public HarnessTask submit(String operation, String json) {
    return slot().submit(operation, json);
  }

  /** Starts an operation with input files, given as their content by name, and returns at once. */
  public HarnessTask submit(String operation, String json, Map<String, byte[]> files) {
    return slot().submit(operation, json, files);
  }

  /**
   * Offers a service from now on; the newest matching version gets the calls. Close the
   * registration to simulate the loss of the provider.
   */
  public <S> Registration offer(Class<S> contract, String version, S implementation) {
    return node()
        .offer(new HarnessServices.Stub<>(contract, Version.parse(version), implementation));
  }

  /** A proxy for a loaded component's service, for the test to call as another component would. */
  public <S> S service(Class<S> contract, String range) {
    return node().service(contract, range);
  }

  /** The component's part of the fleet's store. */
  public HarnessStore store() {
    return node().store();
  }

  /** The component's settings. */
  public HarnessSettings settings() {
    return node().settings();
  }

  /** The nodes of the fleet. */
  public HarnessMembers members() {
    return node().members();
  }

  /** The component's secrets. */
  public HarnessSecrets secrets() {
    return node().secrets();
  }

  /** The tasks that the component has submitted. */
  public HarnessTasks tasks() {
    return node().tasks();
  }

  /** The connections between the nodes. */
  public HarnessNetwork network() {
    return node().network();
  }

  /** The component's HTTP routes on the node of the test. */
  public HarnessHttp http() {
    return node().http();
  }

  /** The audit events that were appended, in order. */
  public List<Audit.Entry> audit() {
    return node().audit();
  }

  /** The metrics of the slot that was loaded last. */
  public HarnessMetrics metrics() {
    return slot().metrics();
  }

  /** The component's log lines, each prefixed with its level: {@code INFO ready}. */
  public List<String> log() {
    return node().log();
  }

  /** Fault: the data directory holds more than its quota, so that tasks fail. */
  public void fillData() {
    node().fillData();
  }

  /** Undoes {@link #fillData}. */
  public void freeData() {
    node().freeData();
  }
}
