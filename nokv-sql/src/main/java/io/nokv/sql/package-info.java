/**
 * SQL over the namespace. Storage is reached through {@link io.nokv.fsmeta.api.LocalNamespace} only.
 *
 * <p>To follow a {@code SELECT}, read the comments of these packages in order. {@code avatica} or {@code postgres} receives it, and {@code session}
 * admits it into a transaction. {@code engine} looks for a cached plan, or has {@code parse} and {@code plan} make one. {@code exec} runs the plan, and
 * reads through {@code io.nokv.fsmeta.exec}. An {@code INSERT}, {@code UPDATE} or {@code DELETE} then passes its rows to {@code change}.
 */
package io.nokv.sql;
