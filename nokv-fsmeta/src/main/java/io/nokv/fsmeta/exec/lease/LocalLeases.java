package io.nokv.fsmeta.exec.lease;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.base.vfs.Vfs;
import io.nokv.base.vfs.VfsIo;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.txn.CommitGate;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import org.jspecify.annotations.Nullable;

/**
 * The directory leases of a single server. An empty file shows that clients may have leases. After a crash, the file makes the next process wait until
 * those have run out. Thread-safe.
 */
final class LocalLeases implements LeaseDeployment {
    private static final System.Logger LOG = System.getLogger(LocalLeases.class.getName());
    private static final String FILE = "nokv.leases";
    private static final CommitGate.Condition UNUSED = new CommitGate.Condition.Admitted(LeaseTable.UNKNOWN_FOOTPRINT);

    private final TxnRunner runner;
    private final Vfs files;
    private final FairMutex writing;
    /** Whether an earlier process has left the file. */
    private final boolean wasFound;
    private final LeaseTable table;
    private final Lessor lessor;
    private volatile boolean isDurable;

    /** Creates the table, and makes it check the commits of a store that is {@linkplain TxnRunner#checksFootprints local}. */
    LocalLeases(TxnRunner runner, Ports ports) {
        this.runner = runner;
        this.files = ports.vfs();
        this.writing = new FairMutex(ports.scheduler());
        this.wasFound = files.exists(FILE);
        this.table = new LeaseTable(ports.clock(), ports.scheduler(),
                ports.clock().monotonicNanos() + (wasFound ? LeaseTable.TERM_NANOS : 0));
        this.lessor = new Lessor(ports, table, register -> {
            writeFile();
            register.run();
        });
        runner.checkFootprintsWith(table);
    }

    /** Fails with UNSUPPORTED if the file cannot be written. A temporary error would make a mount fail reads that need no lease. */
    private void writeFile() {
        if (isDurable) {
            return;
        }
        writing.acquire();
        try {
            if (!isDurable) {
                VfsIo.replace(files, "", FILE, new byte[0]);
                isDurable = true;
            }
        } catch (NokvException e) {
            String message = "this server grants no directory leases, because it cannot write to its data directory: "
                    + e.getMessage() + "; check the disk";
            LOG.log(System.Logger.Level.WARNING, message);
            throw new NamespaceException(Reason.UNSUPPORTED, message, e);
        } finally {
            writing.release();
        }
    }

    @Override
    public LeaseService service() {
        return lessor;
    }

    @Override
    public CommitGate.@Nullable Condition whileUnused() {
        return table.isInUse() ? null : UNUSED;
    }

    @Override
    public View latest() {
        long admitted = table.admittedVersion();
        View view = runner.latest();
        return view.version() >= admitted ? view : runner.viewAt(admitted);
    }

    @Override
    public void limit(int maxWeight) {
        table.limit(maxWeight);
    }

    @Override
    public int weight() {
        return table.weight();
    }

    /** Waits until no lease is valid, so that any program may change the database afterwards. */
    @Override
    public void close() {
        try {
            lessor.close();
            if (isDurable || wasFound) {
                files.delete(FILE);
            }
        } catch (NokvException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot end the directory leases; the next start waits for them", e);
        }
    }
}
