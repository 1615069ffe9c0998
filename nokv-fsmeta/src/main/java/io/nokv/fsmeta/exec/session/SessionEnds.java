package io.nokv.fsmeta.exec.session;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.change.OpenFiles;
import io.nokv.fsmeta.exec.change.SessionFiles;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.MountWorker;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Closes the files that ended sessions had open, at the leader of their mount. All its state is in the rows. Thread-safe. */
final class SessionEnds {
    private static final int STEPS = 256;

    private final TxnRunner runner;
    private final Ports ports;
    private final Mounts mounts;
    private final Transactions transactions;
    private final MountWorker worker;

    SessionEnds(TxnRunner runner, Ports ports, Mounts mounts, LedMounts led, Transactions transactions) {
        this.runner = runner;
        this.ports = ports;
        this.mounts = mounts;
        this.transactions = transactions;
        this.worker = led.worker("session-ends", this::closeLeft, Topic.SESSION_ENDS);
    }

    void await() {
        worker.await();
    }

    private long closeLeft(Mounts.Registered mount) {
        ports.scheduler().makeWay();
        View view = runner.latest();
        if (!Sessions.mayHaveSessions(mounts, view, mount)) {
            return BackgroundRounds.NEVER;
        }
        Set<Long> alive = Sessions.list(new NamespaceReads(view, mount.mount(), mount.name())).stream().map(Session::id)
                .collect(Collectors.toSet());
        List<RowKey.SessionFile> left = new ArrayList<>();
        SessionFiles.forEach(view, mount.mount(), file -> {
            if (!alive.contains(file.session())) {
                left.add(file);
            }
        });
        for (int from = 0; from < left.size() && !worker.shouldStop(mount);) {
            from += close(mount.name(), left.subList(from, Math.min(left.size(), from + STEPS)));
        }
        return BackgroundRounds.NEVER;
    }

    /** Closes as many of the files as fit into one transaction, and returns their number. */
    private int close(String mount, List<RowKey.SessionFile> files) {
        return transactions.run(changes -> {
            MountChanges m = changes.on(mount);
            return changes.fill(files, file -> {
                ports.scheduler().makeWay();
                if (m.txn.get(Keys.openFile(m.mount, file.inode(), file.session())) != null) {
                    OpenFiles.release(m, file.inode(), file.session());
                }
            });
        }).value();
    }
}
