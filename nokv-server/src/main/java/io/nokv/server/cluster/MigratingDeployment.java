package io.nokv.server.cluster;

import io.nokv.cluster.member.ClusterMigration;
import io.nokv.lsm.vfs.RealVfs;
import io.nokv.server.database.DataDirectory;
import io.nokv.server.supervisor.Deployment;
import io.nokv.server.supervisor.OpenDatabase;
import io.nokv.server.supervisor.ServerSupervisor;
import org.jspecify.annotations.Nullable;

/** A deployment that stands by until the cluster of its data directory is migrated, and then opens another deployment. */
final class MigratingDeployment implements Deployment {
    /** The failure of an attempt to open the database while the node waits for other members. */
    private static final class MigrationPendingException extends RuntimeException {
        private static final long serialVersionUID = 1;
        private final String reason;

        MigrationPendingException(String reason) {
            super(reason);
            this.reason = reason;
        }
    }

    private final Deployment next;
    private @Nullable MigratingNode node;

    MigratingDeployment(Deployment next) {
        this.next = next;
    }

    @Override
    public OpenDatabase open(ServerSupervisor server) {
        if (node == null && !server.config().cluster().isGateway()
                && DataDirectory.holdsDatabase(server.directory())
                && ClusterMigration.isPending(new RealVfs(server.directory()))) {
            node = MigratingNode.open(server);
        }
        String reason = node == null ? null : node.advance();
        if (reason != null) {
            throw new MigrationPendingException("this node " + reason);
        }
        closeNode();
        return next.open(server);
    }

    @Override
    public boolean needsReopening(ServerSupervisor server) {
        return next.needsReopening(server);
    }

    @Override
    public @Nullable Standby standby(RuntimeException failure, boolean isFirstAttempt) {
        return failure instanceof MigrationPendingException pending
                ? new Standby(pending.reason, false, pending.reason)
                : next.standby(failure, isFirstAttempt);
    }

    @Override
    public boolean startsWithProbes() {
        return node != null;
    }

    private void closeNode() {
        if (node != null) {
            node.close();
            node = null;
        }
    }

    @Override
    public void close() {
        try (next) {
            closeNode();
        }
    }
}
