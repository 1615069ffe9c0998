package io.nokv.fsmeta.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.exec.NamespaceExecutor;
import io.nokv.fsmeta.exec.support.ExecutorOptions;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.testing.Await;
import io.nokv.testing.Tier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A commit whose wait for the synchronous replica has been ended. It is visible on the primary, but a failover would lose it. */
@Tag(Tier.SYSTEM)
class UnreplicatedCommitTest {
    private static final String WAITING = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
    /** Only changes of files and the write of {@code awaitReplicated} wait for the replica, so that renewals and background jobs do not interfere. */
    private static final String AWAIT_REPLICA = """
            CREATE FUNCTION await_replica() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            PERFORM set_config('synchronous_commit', 'on', true); RETURN NEW; END $$;
            CREATE TRIGGER wait BEFORE INSERT ON nokv.changes FOR EACH ROW EXECUTE FUNCTION await_replica();
            CREATE TRIGGER wait BEFORE UPDATE ON nokv.servers FOR EACH ROW WHEN (NEW.until = OLD.until)
            EXECUTE FUNCTION await_replica()""";

    @Test
    void anotherServerAcknowledgesARetryOnlyAfterTheReplication() throws Exception {
        try (InstalledPostgres postgres = InstalledPostgres.own()) {
            postgres.execute("postgres", "ALTER SYSTEM SET synchronous_commit = local");
            postgres.execute("postgres", "ALTER SYSTEM SET synchronous_standby_names = absent");
            postgres.kill();
            postgres.start();
            try (SharedStores stores = new SharedStores(postgres, 2, new ManualClock());
                    NamespaceExecutor one = NamespaceExecutor.start(stores.get(0).runner(), stores.ports(),
                            ExecutorOptions.DEFAULT);
                    NamespaceExecutor other = NamespaceExecutor.start(stores.get(1).runner(), stores.ports(),
                            ExecutorOptions.DEFAULT);
                    ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor()) {
                one.registerMount("m");
                stores.execute(AWAIT_REPLICA);
                Mutation create = new Mutation.Create("m", Namespace.ROOT_INODE, FileName.of("f"), NewInode.file(0644));
                RequestId id = new RequestId(1, 1);
                Future<MutationResult> first = pool.submit(() -> one.apply(create, id));
                Await.until("the commit to become visible", () -> {
                    stores.count("SELECT count(pg_cancel_backend(pid))" + WAITING);
                    return first.isDone();
                });

                Future<MutationResult> retry = pool.submit(() -> other.apply(create, id));
                Await.until("the retry", () -> retry.isDone() || stores.count("SELECT count(*)" + WAITING) > 0);
                boolean wasAcknowledged = retry.isDone();
                // This ends the wait as a replica would.
                stores.execute("ALTER SYSTEM RESET synchronous_standby_names");
                stores.execute("SELECT pg_reload_conf()");
                assertFalse(wasAcknowledged, "the retry was acknowledged, although no replica had its commit");
                assertEquals(first.get().entry().inode(), retry.get().entry().inode());
            }
        }
    }
}
