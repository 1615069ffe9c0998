/** The SQL dialects, the contract of a data type, and the Calcite types that Calcite itself lacks. */
package io.nokv.sql.type;
