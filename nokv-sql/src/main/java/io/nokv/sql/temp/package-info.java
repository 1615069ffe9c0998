/**
 * The contents of temporary tables. A table is an append-only log and a set of deleted row numbers, so each version of it is an immutable value. Open
 * results, savepoints and transactions simply hold the version that they need.
 */
package io.nokv.sql.temp;
