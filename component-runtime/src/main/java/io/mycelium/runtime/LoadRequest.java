package io.mycelium.runtime;

import io.mycelium.api.ComponentId;
import io.mycelium.api.NodeId;
import io.mycelium.api.Version;
import io.mycelium.distribution.bundle.Dependency;
import io.mycelium.distribution.bundle.Program;
import io.mycelium.runtime.services.Contract;
import io.mycelium.runtime.services.ServiceEndpoint;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to load a component. The caller has verified the jars and keeps them unchanged until
 * the slot is gone.
 *
 * @param component the component
 * @param version the version
 * @param generation the number of this load
 * @param node the node that loads
 * @param mainClass the class that implements {@link io.mycelium.api.Component}, from the manifest;
 *     or the exported function of WebAssembly that runs tasks
 * @param jars the modules of the bundle, named or automatic; or its one module of WebAssembly; or
 *     the folder of a program
 * @param storage where the component may write
 * @param facilities the node's services for the component
 * @param memoryBytes the memory that the manifest declares; 0 for none
 * @param provides the services that it may offer to other components
 * @param requires the services of other components that must be there
 * @param program how the files are run, if the component is a program
 * @param dependencies for a program, its images
 */
public record LoadRequest(
    ComponentId component,
    Version version,
    long generation,
    NodeId node,
    String mainClass,
    List<Path> jars,
    SlotStorage storage,
    NodeFacilities facilities,
    long memoryBytes,
    List<Contract> provides,
    List<Contract> requires,
    @Nullable Program program,
    List<Dependency> dependencies) {
  /** The most jars of one component. */
  public static final int MAX_JARS = 256;

  /** Refuses no jars and too many. */
  public LoadRequest {
    jars = List.copyOf(jars);
    dependencies = List.copyOf(dependencies);
    provides = List.copyOf(provides);
    requires = List.copyOf(requires);
    if (jars.isEmpty() || jars.size() > MAX_JARS) {
      throw new IllegalArgumentException(
          "component %s has %d jars, it must have 1 to %d"
              .formatted(component, jars.size(), MAX_JARS));
    }
  }

  /** A request for a component that is no program. */
  public LoadRequest(
      ComponentId component,
      Version version,
      long generation,
      NodeId node,
      String mainClass,
      List<Path> jars,
      SlotStorage storage,
      NodeFacilities facilities,
      long memoryBytes,
      List<Contract> provides,
      List<Contract> requires) {
    this(
        component,
        version,
        generation,
        node,
        mainClass,
        jars,
        storage,
        facilities,
        memoryBytes,
        provides,
        requires,
        null,
        List.of());
  }

  /** A request that says nothing about memory, and of a component without services. */
  public LoadRequest(
      ComponentId component,
      Version version,
      long generation,
      NodeId node,
      String mainClass,
      List<Path> jars,
      SlotStorage storage,
      NodeFacilities facilities) {
    this(
        component,
        version,
        generation,
        node,
        mainClass,
        jars,
        storage,
        facilities,
        0,
        List.of(),
        List.of());
  }

  /**
   * Refuses a load without the services that it needs.
   *
   * @throws LoadException when one of them has no provider
   */
  public void checkServices(ServiceEndpoint services) {
    List<Contract> missing = services.missing(requires);
    if (!missing.isEmpty()) {
      throw new LoadException(
          LoadException.Reason.SERVICE_MISSING,
          ("%s requires %s %s, which no component on this node offers: load a component that"
                  + " provides it first")
              .formatted(slotName(), missing.getFirst().name(), missing.getFirst().range()));
    }
  }

  /** The slot's name in messages, logs and class loaders. */
  public String slotName() {
    return new SlotName(component, version, generation).toString();
  }
}
