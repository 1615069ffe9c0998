/** Tests of the stored format of permanent tables. */
package io.nokv.sql.table;
