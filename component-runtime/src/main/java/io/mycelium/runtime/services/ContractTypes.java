package io.mycelium.runtime.services;

import io.mycelium.api.Services;
import java.lang.reflect.Modifier;

/**
 * The types that values of a contract may have on one side: those of the contract's own module, and
 * public ones of {@code java.base}.
 *
 * <p>INVARIANT: a name that the other side gives never loads a class of anything else, and never
 * runs code of one that is loaded for it.
 */
final class ContractTypes {
  private static final Module BASE = Object.class.getModule();
  private static final Module API = Services.class.getModule();
  private static final String API_PREFIX = "io.mycelium.api.";
  private static final String RUNTIME_PREFIX = "io.mycelium.runtime.";

  private final Class<?> contract;

  ContractTypes(Class<?> contract) {
    this.contract = contract;
  }

  /** Whether a type is of the contract's module. */
  boolean owns(Class<?> type) {
    return mayName(type.getName())
        && (type.getModule().equals(contract.getModule())
            || (isPort() && type.getModule().equals(API)));
  }

  /** The module of a port is the node's whole class path, so its names are limited too. */
  private boolean mayName(String name) {
    return !isPort() || name.startsWith(API_PREFIX) || name.startsWith(RUNTIME_PREFIX);
  }

  /** The runtime's own ports also carry the records and enums of the component API. */
  private boolean isPort() {
    return contract.getModule().equals(ContractTypes.class.getModule())
        && contract.getName().startsWith(RUNTIME_PREFIX);
  }

  /** Whether a type is a public one of {@code java.base}, which both sides have. */
  static boolean isBase(Class<?> type) {
    return type.getModule().equals(BASE)
        && Modifier.isPublic(type.getModifiers())
        && BASE.isExported(type.getPackageName());
  }

  /**
   * The contract's type of that name.
   *
   * @throws IllegalArgumentException when there is none
   */
  Class<?> owned(String name) {
    if (!mayName(name)) {
      throw unknown(name);
    }
    try {
      // Looks in that module alone. An unnamed module does not know its packages in advance.
      Class<?> type =
          Class.forName(isPort() && name.startsWith(API_PREFIX) ? API : contract.getModule(), name);
      if (type != null && owns(type)) {
        return type;
      }
    } catch (LinkageError e) {
      throw unknown(name);
    }
    throw unknown(name);
  }

  /** The type of this name, from the contract or from {@code java.base}. */
  Class<?> any(String name) {
    if (BASE.isExported(packageOf(name))) {
      Class<?> type = loadOfBase(name);
      if (isBase(type)) {
        return type;
      }
    }
    return owned(name);
  }

  // A loader of null is that of the JDK's base module.
  @SuppressWarnings("NullAway")
  private static Class<?> loadOfBase(String name) {
    try {
      return Class.forName(name, false, null);
    } catch (ClassNotFoundException | LinkageError e) {
      throw unknown(name);
    }
  }

  private static String packageOf(String name) {
    return name.substring(0, Math.max(0, name.lastIndexOf('.')));
  }

  private static IllegalArgumentException unknown(String name) {
    return new IllegalArgumentException(
        "%s is not known to the other side: it must be in the contract's module".formatted(name));
  }
}
