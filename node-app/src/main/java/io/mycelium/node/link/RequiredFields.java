package io.mycelium.node.link;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.FieldModel;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a value that has null where its records do not allow it. Jackson reads a missing field as
 * null, and an entity would store that in an event.
 */
final class RequiredFields {
  private static final String NULLABLE = "Lorg/jspecify/annotations/Nullable;";

  private static final ClassValue<List<Field>> FIELDS =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          Set<String> optional = nullableFields(type);
          return Stream.of(type.getRecordComponents())
              .filter(component -> !component.getType().isPrimitive())
              .map(component -> Field.of(component, optional.contains(component.getName())))
              .toList();
        }
      };

  private record Field(String name, Method accessor, boolean isOptional) {
    static Field of(RecordComponent component, boolean isOptional) {
      Method accessor = component.getAccessor();
      boolean _ = accessor.trySetAccessible();
      return new Field(
          component.getDeclaringRecord().getSimpleName() + "." + component.getName(),
          accessor,
          isOptional);
    }

    void checkIn(Record owner) {
      try {
        Object value = accessor.invoke(owner);
        if (value != null || !isOptional) {
          check(value, name);
        }
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("can't read " + name, e);
      }
    }
  }

  private RequiredFields() {}

  /**
   * Throws {@link IllegalArgumentException} with the name of the first field that lacks a value.
   */
  static void check(@Nullable Object value, String name) {
    switch (value) {
      case null -> throw new IllegalArgumentException("a message lacks a value for " + name);
      case Record owner -> FIELDS.get(owner.getClass()).forEach(field -> field.checkIn(owner));
      case Collection<?> items -> items.forEach(item -> check(item, name));
      case Map<?, ?> map -> check(map.values(), name);
      case Optional<?> optional -> optional.ifPresent(item -> check(item, name));
      default -> {}
    }
  }

  /** Reflection does not show the annotation, because the program ships without its class. */
  private static Set<String> nullableFields(Class<?> type) {
    String file = "/" + type.getName().replace('.', '/') + ".class";
    try (InputStream in = Objects.requireNonNull(type.getResourceAsStream(file), file)) {
      return ClassFile.of().parse(in.readAllBytes()).fields().stream()
          .filter(RequiredFields::isNullable)
          .map(field -> field.fieldName().stringValue())
          .collect(Collectors.toSet());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isNullable(FieldModel field) {
    return field.findAttribute(Attributes.runtimeVisibleTypeAnnotations()).stream()
        .flatMap(attribute -> attribute.annotations().stream())
        .anyMatch(each -> each.annotation().className().equalsString(NULLABLE));
  }
}
