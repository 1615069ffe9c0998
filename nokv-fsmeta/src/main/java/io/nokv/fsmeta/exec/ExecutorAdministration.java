package io.nokv.fsmeta.exec;

import io.nokv.base.format.StorageFormat;
import io.nokv.fsmeta.api.ClusterCopy;
import io.nokv.fsmeta.api.ColumnIndexes;
import io.nokv.fsmeta.api.DatabaseCheck;
import io.nokv.fsmeta.api.DetachedObject;
import io.nokv.fsmeta.api.DirectoryAttachments;
import io.nokv.fsmeta.api.FormatStatus;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.OwnedObjects;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.api.StoredViews;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.api.TableRestore;
import io.nokv.fsmeta.api.UpgradeCheck;
import io.nokv.fsmeta.api.UsageReport;
import io.nokv.fsmeta.api.XattrIndex;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.fsmeta.exec.auth.Authorities;
import io.nokv.fsmeta.exec.index.MountIndexes;
import io.nokv.fsmeta.exec.mount.OwnedInventory;
import io.nokv.fsmeta.exec.mount.SourceTable;
import io.nokv.fsmeta.exec.mount.ViewTable;
import io.nokv.fsmeta.exec.recovery.PrivacyConversion;
import io.nokv.fsmeta.exec.scan.RecordedScans;
import io.nokv.fsmeta.exec.table.TableRestores;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MarkerRecord;
import io.nokv.fsmeta.record.RowKind;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The calls of a {@link NamespaceExecutor} for mounts, quotas, indexes, authorities and the whole database. */
interface ExecutorAdministration extends ExecutorCalls {
    @Override
    default StoredViews storedViews() {
        NamespaceParts all = parts();
        return new ViewTable(all.runner, all.attempts, all.mounts, all.users, gate()::call, gate()::change);
    }

    @Override
    default boolean usesRe2() {
        return gate().call(() -> parts().migration.read(parts().viewAt(0)).usesRe2());
    }

    @Override
    default void setUsesRe2(boolean usesRe2) {
        gate().change(() -> parts().migration.setUsesRe2(usesRe2));
    }

    @Override
    default boolean isPostgresMode(long version) {
        return gate().call(() -> parts().viewAt(version).get(Keys.postgresMode()) != null);
    }

    @Override
    default void enablePostgresMode() {
        gate().change(() -> {
            return parts().attempts.run(txn -> {
                txn.put(Keys.postgresMode(), MarkerRecord.encode(RowKind.POSTGRES_MODE));
                return true;
            });
        });
    }

    @Override
    default FormatStatus storageFormat() {
        return gate().call(() -> new FormatStatus(parts().runner.activeFormat(), StorageFormat.NEWEST));
    }

    @Override
    default FormatStatus finalizeUpgrade(boolean keepsShared) {
        return gate().change(() -> {
            parts().runner.finalizeUpgrade();
            privacyConversion().run(keepsShared);
            return new FormatStatus(parts().runner.activeFormat(), StorageFormat.NEWEST);
        });
    }

    @Override
    default UpgradeCheck checkUpgrade(String mount, long from) {
        return gate().call(() -> privacyConversion().check(mount, from));
    }

    private PrivacyConversion privacyConversion() {
        return new PrivacyConversion(parts().runner, parts().mounts, parts().transactions, parts().users);
    }

    @Override
    default Mount registerMount(String name) {
        return gate().change(() -> parts().mounts.register(name));
    }

    @Override
    default Mount retireMount(String name) {
        return gate().change(() -> parts().mounts.retire(name));
    }

    @Override
    default Mount purgeMount(String name) {
        return gate().change(() -> parts().mounts.purge(name));
    }

    @Override
    default Mount mount(String name) {
        return gate().call(() -> parts().mounts.mount(parts().viewAt(0), name));
    }

    @Override
    default List<Mount> mounts() {
        return gate().call(() -> parts().mounts.list(parts().runner.latest()));
    }

    @Override
    default Quota setQuota(String mount, long scope, long limitBytes, long limitInodes) {
        return gate().change(() -> parts().quotas.set(mount, scope, limitBytes, limitInodes));
    }

    @Override
    default boolean compareAndSetQuota(Quota expected, long limitBytes, long limitInodes) {
        return gate().change(() -> parts().quotas.compareAndSet(expected, limitBytes, limitInodes));
    }

    @Override
    default Quota quota(String mount, long scope) {
        return gate().read(mount, 0, reads -> parts().quotas.get(reads, QuotaScope.resolve(scope, 0, 0)));
    }

    @Override
    default List<Quota> quotas(String mount) {
        return gate().read(mount, 0, parts().quotas::list);
    }

    @Override
    default UsageReport checkUsage(String mount, boolean repair, LongConsumer progress) {
        return gate().change(() -> parts().usageCheck.run(mount, repair, progress));
    }

    @Override
    default XattrIndex createIndex(String mount, String name, XattrName attribute) {
        return gate().change(() -> parts().indexes.create(mount, name, attribute));
    }

    @Override
    default XattrIndex dropIndex(String mount, String name) {
        return gate().change(() -> parts().indexes.drop(mount, name));
    }

    @Override
    default List<XattrIndex> indexes(String mount) {
        return gate().read(mount, 0, reads -> MountIndexes.list(parts().mounts, reads));
    }

    @Override
    default ColumnIndexes columnIndexes() {
        return parts().indexes.ofColumns(gate()::change);
    }

    @Override
    default SubtreeAuthority changeAuthority(String mount, long directory, SubtreeAuthority.Action action, String owner,
            long era) {
        return gate().change(() -> new Authorities(parts().transactions, mount, directory).change(action, owner, era));
    }

    @Override
    default List<DetachedObject> detachedObjects(String mount) {
        return gate().read(mount, 0, reads -> detached().list(reads));
    }

    @Override
    default List<DetachedObject> dropDetached(String mount, long directory) {
        return gate().change(() -> detached().drop(parts().mounts.reads(parts().runner.latest(), mount), directory));
    }

    private DetachedObjects detached() {
        return new DetachedObjects(parts().runner, parts().attempts, parts().users, parts().quotas, parts().schedules);
    }

    @Override
    default Sources sources() {
        NamespaceParts all = parts();
        return new RecordedScans(
                new SourceTable(all.runner, all.attempts, all.mounts, all.ports.clock(), gate()::call, gate()::change),
                all.users.states(), all.quotas);
    }

    @Override
    default List<SubtreeAuthority> authorities(String mount) {
        return gate().read(mount, 0, Authorities::list);
    }

    @Override
    default ClusterCopy copyCluster() {
        ClusterCopy copy = gate().call(parts().runner::copyRows);
        if (copy == null) {
            throw new NamespaceException(Reason.UNSUPPORTED,
                    "this operation requires a cluster or a PostgreSQL store, but the database is a single server");
        }
        return copy;
    }

    @Override
    default MountRestore.Result restoreMount(String mount, MountRestore step) {
        return gate().change(() -> new MountRestoreStep(parts(), gate(), mount).run(step));
    }

    @Override
    default DirectoryAttachments attachments(String mount, List<Long> directories) {
        DirectoryAttachments.checkRequest(directories);
        return gate().read(mount, 0, reads -> parts().changeSets.attachments().find(reads, directories));
    }

    @Override
    default List<OwnedObjects> ownedObjects(String mount, long directory, long version) {
        return gate().read(mount, version, reads -> OwnedInventory.below(reads, directory));
    }

    @Override
    default List<String> restoreTables(String mount, TableRestore step) {
        return gate().change(() -> new TableRestores(parts().runner, parts().attempts, parts().mounts, parts().users)
                .apply(mount, step));
    }

    @Override
    default DatabaseCheck checkDatabase(Consumer<DatabaseCheck.Finding> findings, LongConsumer progress) {
        return gate().call(() -> Fsck.checkOnline(parts().runner, parts().tableCodec, findings, progress));
    }
}
