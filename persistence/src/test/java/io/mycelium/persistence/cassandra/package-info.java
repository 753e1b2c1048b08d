/** Tests of the journal in Cassandra, against real servers. */
package io.mycelium.persistence.cassandra;
