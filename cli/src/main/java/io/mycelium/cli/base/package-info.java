/**
 * The base classes of all commands. Each adds one thing to the one before: {@code BaseCommand} has
 * the help flags, the streams and usage errors, {@code OutputCommand} the option {@code --output},
 * and {@code FleetCommand} the options that name a fleet.
 *
 * <p>A command that is a class extends one of them. A verb that is a method of a {@code
 * CommandGroup} takes one as a {@code @Mixin} parameter. The methods that print a result return the
 * exit code, so a verb that calls one route is {@code return verb.show(ROUTE.at(name));}.
 */
@NullMarked
package io.mycelium.cli.base;

import org.jspecify.annotations.NullMarked;
