/** The timeline, charts and tables of the dashboard. */
@NullMarked
package io.mycelium.node.api.view;

import org.jspecify.annotations.NullMarked;
