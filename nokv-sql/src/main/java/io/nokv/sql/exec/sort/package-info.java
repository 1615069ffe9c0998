/** ORDER BY in memory, top-N and DISTINCT ON. A sort that exceeds the memory budget continues in {@code io.nokv.sql.spill}. */
package io.nokv.sql.exec.sort;
