package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RowLockRequest;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableWriter;
import io.nokv.fsmeta.api.User;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The tables of a mount as one user changes them. Not thread-safe. */
final class GuardedTables extends GuardedTableReader<TableWriter> implements TableWriter {
    private static final int CHANGE = StoredTable.INSERT | StoredTable.UPDATE | StoredTable.DELETE;

    GuardedTables(TableWriter all, Rights rights, String mount) {
        super(all, rights, mount);
    }

    private void requireCreate() {
        if (!rights.isUnrestricted() && creators().isEmpty()) {
            throw new NamespaceException(Reason.NOT_PERMITTED, "permission denied to create a table in mount " + mount
                    + "; ask a superuser for GRANT CREATE ON MOUNT, or create a temporary table");
        }
    }

    @Override
    public long newId() {
        return all.newId();
    }

    @Override
    public StoredTable create(StoredTable table) {
        requireCreate();
        User user = rights.user();
        return all.create(table.withAccess(user == null ? Principals.NO_ID : user.id(), table.grants()));
    }

    @Override
    public StoredTable alter(StoredTable changed) {
        require(changed, StoredTable.OWN);
        return all.alter(changed);
    }

    @Override
    public StoredTable truncate(StoredTable changed) {
        require(changed, StoredTable.TRUNCATE);
        return all.truncate(changed);
    }

    @Override
    public StoredTable setAccess(StoredTable table, long owner, List<StoredTable.Access> grants) {
        require(table, StoredTable.OWN);
        StoredTable latest = all.latest(table);
        if ((latest == null || latest.owner() != owner) && !rights.isAmong(List.of(owner))) {
            rights.requireAdministrator("give a table to another user, or to a role without being its member");
        }
        return all.setAccess(table, owner, grants);
    }

    @Override
    public void drop(StoredTable table) {
        require(table, StoredTable.OWN);
        all.drop(table);
    }

    @Override
    public void write(StoredTable table, long space, List<Write> writes) {
        requireAny(table, CHANGE);
        all.write(table, space, writes);
    }

    @Override
    public boolean reserveForIngestion(StoredTable table, long space) {
        require(table, StoredTable.OWN);
        return all.reserveForIngestion(table, space);
    }

    @Override
    public void ingest(StoredTable table, long space, Supplier<@Nullable Write> entries) {
        require(table, StoredTable.OWN);
        all.ingest(table, space, entries);
    }

    @Override
    public long[] nextValues(StoredTable table, long sequence, int count) {
        requireAny(table, StoredTable.INSERT | StoredTable.UPDATE);
        return all.nextValues(table, sequence, count);
    }

    @Override
    public List<RowLockRequest.Outcome> lockKeys(StoredTable table, long space, List<byte[]> keys,
            RowLockRequest.Mode mode, RowLockRequest.Policy policy, int wanted) {
        requireAny(table, CHANGE);
        return all.lockKeys(table, space, keys, mode, policy, wanted);
    }

    @Override
    public RowLockRequest.Outcome lockTable(StoredTable table, RowLockRequest.Mode mode, RowLockRequest.Policy policy) {
        requireAny(table, mode == RowLockRequest.Mode.WRITE ? CHANGE : StoredTable.TRUNCATE);
        return all.lockTable(table, mode, policy);
    }

    @Override
    public boolean hasChangedSince(StoredTable table, long version) {
        requireAny(table, StoredTable.TRUNCATE | StoredTable.DELETE);
        return all.hasChangedSince(table, version);
    }

    @Override
    public TableWriter forConstraints() {
        return all.forConstraints();
    }

    @Override
    public RowLockRequest.Outcome lockDefinition(StoredTable table, RowLockRequest.Mode mode,
            RowLockRequest.Policy policy) {
        throw onlyForConstraints("lockDefinition");
    }

    @Override
    public void requireUnchanged(StoredTable table) {
        throw onlyForConstraints("requireUnchanged");
    }

    @Override
    public void dependOnDefinition(StoredTable table) {
        throw onlyForConstraints("dependOnDefinition");
    }

    @Override
    public void dependOnGuards(StoredTable table, long space, List<byte[]> keys) {
        throw onlyForConstraints("dependOnGuards");
    }

    @Override
    public List<RowLockRequest.Outcome> lockGuards(StoredTable table, long space, List<byte[]> keys) {
        throw onlyForConstraints("lockGuards");
    }

    @Override
    public List<RowLockRequest.Outcome> lockParents(StoredTable table, List<byte[]> keys,
            List<Map<Long, byte[]>> guards, RowLockRequest.Policy policy, int wanted) {
        throw onlyForConstraints("lockParents");
    }

    @Override
    public @Nullable StoredTable findAgain(StoredTable table) {
        throw onlyForConstraints("findAgain");
    }

    /** The server takes these locks for every user, so it calls them on the result of {@link #forConstraints}. */
    private static NamespaceException onlyForConstraints(String method) {
        return new NamespaceException(Reason.UNSUPPORTED, "cannot call " + method + " as a user; use forConstraints");
    }

    @Override
    public void requireFormat(int format, String feature) {
        all.requireFormat(format, feature);
    }

    @Override
    public void setCreators(List<Long> creators) {
        rights.requireAdministrator("grant or revoke the privilege to create tables");
        all.setCreators(creators);
    }

    @Override
    public void setLimit(long bytes) {
        rights.requireAdministrator("limit the bytes of a mount's tables");
        all.setLimit(bytes);
    }

    @Override
    public boolean hasFormat(int format) {
        return all.hasFormat(format);
    }
}
