package io.nokv.kv.postgres;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A test that READ COMMITTED shows later commits. YugabyteDB can report that level, and still keep one snapshot for the transaction. */
final class IsolationProbe {
    private static final long IDLE_MILLIS = 60_000;

    private IsolationProbe() {}

    /**
     * Commits a row while another transaction is open, and checks that this transaction then sees it. After a crash, {@link Claims} collects the row.
     *
     * @param id distinguishes the row from those of other servers
     * @throws NokvException IO_ERROR if the database does not provide READ COMMITTED
     */
    static void run(Connections connections, String id) {
        byte[] key = ("probe " + id).getBytes(StandardCharsets.UTF_8);
        Query read = new Query("SELECT next FROM nokv.claims WHERE key = ?", (Object) key);
        Query increment = new Query("INSERT INTO nokv.claims AS c (key, next, used) VALUES (?, 1, now())"
                + " ON CONFLICT (key) DO UPDATE SET next = c.next + 1 RETURNING next", (Object) key);
        boolean seesLaterCommits = connections.call(reader -> {
            new Script().beginInteractive("NoKV isolation probe", IDLE_MILLIS).discard(read).run(reader);
            long written = connections.call(writer -> {
                Script write = new Script();
                List<Long> next = write.query(increment, row -> row.getLong(1));
                write.run(writer);
                return next.getFirst();
            });
            Script again = new Script();
            List<Long> seen = again.query(read, row -> row.getLong(1));
            again.rollback().add(new Query("DELETE FROM nokv.claims WHERE key = ?", (Object) key)).run(reader);
            return !seen.isEmpty() && seen.getFirst() >= written;
        });
        if (!seesLaterCommits) {
            throw new NokvException(FailureCode.IO_ERROR,
                    "servers that share a PostgreSQL store (store.active) need the"
                            + " isolation level READ COMMITTED, but a transaction at that level did not see a later commit; on"
                            + " YugabyteDB, set yb_enable_read_committed_isolation");
        }
    }
}
