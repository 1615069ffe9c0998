/**
 * The interfaces between the protocols, the session and the engine. {@link io.nokv.sql.api.SqlEngine} opens a {@link io.nokv.sql.api.SqlSession},
 * which {@code io.nokv.sql.session} implements. The session runs its statements on a {@link io.nokv.sql.api.SqlExecutor}, which
 * {@code io.nokv.sql.engine} implements. No Avatica type and no Calcite type crosses this package.
 */
package io.nokv.sql.api;
