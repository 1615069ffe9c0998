/** SQL/JSON path expressions over {@code jsonb}. Start at {@link io.nokv.sql.jsonpath.JsonPathFunctions}. */
package io.nokv.sql.jsonpath;
