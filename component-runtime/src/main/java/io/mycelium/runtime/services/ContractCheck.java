package io.mycelium.runtime.services;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.BaseStream;
import java.util.stream.Stream;

/**
 * Finds the methods of a contract with a type whose values {@link ValueWriter} refuses. Types that
 * may hold a record, such as {@code Object} and most interfaces, are left to the call.
 */
public final class ContractCheck {
  private static final List<Class<?>> CONTAINERS =
      List.of(List.class, Set.class, Map.class, Optional.class);

  /** The classes of values, and the superclasses of records and enums. */
  private static final List<Class<?>> VALUES =
      List.of(
          String.class,
          Boolean.class,
          Character.class,
          Byte.class,
          Short.class,
          Integer.class,
          Long.class,
          Float.class,
          Double.class,
          BigInteger.class,
          BigDecimal.class,
          UUID.class,
          Optional.class,
          OptionalInt.class,
          OptionalLong.class,
          OptionalDouble.class,
          Void.class,
          Record.class,
          Enum.class);

  private static final ClassValue<List<String>> FAULTS =
      new ClassValue<>() {
        @Override
        protected List<String> computeValue(Class<?> contract) {
          return Arrays.stream(contract.getMethods())
              .filter(method -> Modifier.isAbstract(method.getModifiers()))
              .flatMap(method -> new ContractCheck(contract).fault(method).stream())
              .sorted()
              .toList();
        }
      };

  private final ContractTypes types;
  private final Set<Class<?>> visited = new HashSet<>();

  private ContractCheck(Class<?> contract) {
    types = new ContractTypes(contract);
  }

  /**
   * Checks a caller's copy of a contract.
   *
   * @throws IllegalArgumentException unless it is a public interface whose abstract methods may all
   *     be called
   */
  public static void require(Class<?> contract) {
    if (!contract.isInterface() || !Modifier.isPublic(contract.getModifiers())) {
      throw new IllegalArgumentException(
          "the contract %s must be a public interface".formatted(contract.getName()));
    }
    List<String> faults = FAULTS.get(contract);
    if (!faults.isEmpty()) {
      throw new IllegalArgumentException(
          ("the contract %s has types that can't be passed: %s. Calls copy their values, so use"
                  + " strings, numbers, java.time, arrays, List, Set, Map, Optional, and public"
                  + " records and enums of the contract's module, or leave the method out of your"
                  + " copy of the contract")
              .formatted(contract.getName(), String.join("; ", faults)));
    }
  }

  private Optional<String> fault(Method method) {
    return refusedAmong(method.getGenericParameterTypes())
        .or(() -> refused(method.getGenericReturnType()))
        .map(type -> method.getName() + " uses " + type);
  }

  private Optional<String> refusedAmong(Type[] all) {
    return Arrays.stream(all).flatMap(type -> refused(type).stream()).findFirst();
  }

  /** The name of the first type in this one that can't be passed. */
  private Optional<String> refused(Type type) {
    return switch (type) {
      case Class<?> array when array.isArray() -> refused(array.getComponentType());
      case Class<?> record when record.isRecord() && types.owns(record) -> refusedIn(record);
      case Class<?> plain -> mayPass(plain) ? Optional.empty() : Optional.of(plain.getName());
      case GenericArrayType array -> refused(array.getGenericComponentType());
      case WildcardType wildcard -> refusedAmong(wildcard.getUpperBounds());
      case ParameterizedType generic
          when generic.getRawType() instanceof Class<?> raw
              && CONTAINERS.stream().anyMatch(raw::isAssignableFrom) ->
          refusedAmong(generic.getActualTypeArguments());
      case ParameterizedType generic -> refused(generic.getRawType());
      default -> Optional.empty();
    };
  }

  private Optional<String> refusedIn(Class<?> record) {
    if (!visited.add(record)) {
      return Optional.empty();
    }
    return Arrays.stream(record.getRecordComponents())
        .flatMap(
            part ->
                refused(part.getGenericType())
                    .map(type -> "%s in %s.%s".formatted(type, record.getName(), part.getName()))
                    .stream())
        .findFirst();
  }

  private boolean mayPass(Class<?> type) {
    if (type.isInterface()) {
      return Stream.of(Path.class, BaseStream.class).noneMatch(no -> no.isAssignableFrom(type));
    }
    if (type.isEnum()) {
      return types.owns(type) || ContractTypes.isBase(type);
    }
    return type.isPrimitive()
        || type.getPackageName().equals(Instant.class.getPackageName())
        || VALUES.stream().anyMatch(type::isAssignableFrom);
  }
}
