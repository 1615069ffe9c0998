/** The PostgreSQL server that benchmarks and differential tests start. */
package io.nokv.testing.postgres;
