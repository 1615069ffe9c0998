/**
 * The contents of pg_catalog and information_schema, and PostgreSQL's catalog and session functions. Plans are shared by sessions, so rows are
 * computed when a statement runs, from the objects that its user can see. {@link io.nokv.sql.pgcatalog.CatalogSnapshot} lists those objects.
 */
package io.nokv.sql.pgcatalog;
