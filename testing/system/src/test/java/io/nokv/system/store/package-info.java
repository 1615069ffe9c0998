/** Tests of servers that keep the namespace in a PostgreSQL database. */
package io.nokv.system.store;
