/**
 * The rows of user tables. Start at {@link io.nokv.sql.table.RowStore}, through which statements change temporary and permanent tables.
 * {@link io.nokv.sql.table.RowCodec} and {@link io.nokv.sql.table.KeyCodec} define the stored format of permanent tables.
 */
package io.nokv.sql.table;
