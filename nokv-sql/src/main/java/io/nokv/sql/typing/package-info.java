/**
 * Expression typing by PostgreSQL's rules. {@link io.nokv.sql.typing.TypedValidator} replaces each scalar call with one that a
 * {@link io.nokv.sql.typing.Rule} resolves. Validation uses the resolution to type the call and its parameters, and conversion uses it to
 * insert casts and choose the implementation.
 */
package io.nokv.sql.typing;
