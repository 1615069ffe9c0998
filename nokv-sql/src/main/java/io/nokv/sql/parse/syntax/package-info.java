/**
 * The tokenizer and the recursive-descent parser for all statements. {@link io.nokv.sql.parse.syntax.StatementParser} is the entry point.
 * The grammar is PostgreSQL's, with NoKV's own statements, the escapes of JDBC, and the forms of Calcite's dialect that NoKV executes.
 * The parser resolves no columns and derives no types.
 */
package io.nokv.sql.parse.syntax;
