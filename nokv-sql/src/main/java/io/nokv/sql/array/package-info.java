/** Array values, with PostgreSQL's dimensions, bounds, text form and binary form. */
package io.nokv.sql.array;
