/** The resolution of table names that users define: temporary tables and views. It also expands TABLESAMPLE. */
package io.nokv.sql.relation;
