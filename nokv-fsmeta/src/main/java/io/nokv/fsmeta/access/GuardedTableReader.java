package io.nokv.fsmeta.access;

import io.nokv.fsmeta.api.CachedRows;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The tables of a mount as one user reads them. A table exists for a user who has a privilege on it now. Safe for one thread at a time. */
class GuardedTableReader<T extends TableReader> implements TableReader {
    final T all;
    final Rights rights;
    final String mount;
    /** The privileges that {@link #privileges} last found, by table id. They spare each batch of a statement a read of the grants. */
    private final Map<Long, Integer> known = new HashMap<>();

    GuardedTableReader(T all, Rights rights, String mount) {
        this.all = all;
        this.rights = rights;
        this.mount = mount;
    }

    @Override
    public final int privileges(StoredTable table) {
        if (rights.isUnrestricted()) {
            return StoredTable.ALL | StoredTable.OWN;
        }
        rights.requireRead(mount);
        StoredTable latest = all.asOfStatement(table);
        int privileges = 0;
        // Only superusers read a dropped table, because nobody could revoke its grants.
        if (latest != null && rights.isAmong(List.of(latest.owner()))) {
            privileges = StoredTable.ALL | StoredTable.OWN;
        } else if (latest != null) {
            for (StoredTable.Access grant : latest.grants()) {
                if (includesUser(grant.grantee())) {
                    privileges |= grant.privileges() & StoredTable.ALL;
                }
            }
        }
        known.put(table.id(), privileges);
        return privileges;
    }

    private boolean includesUser(long grantee) {
        return grantee == StoredTable.PUBLIC || rights.isAmong(List.of(grantee));
    }

    /** Returns only the ids that include the user, unless the user is a superuser. */
    @Override
    public final List<Long> creators() {
        return all.creators().stream().filter(id -> rights.isUnrestricted() || includesUser(id)).toList();
    }

    /** Fails with NOT_PERMITTED unless the user has at least one of {@code wanted}. */
    final void requireAny(StoredTable table, int wanted) {
        if ((known.getOrDefault(table.id(), 0) & wanted) == 0 && (privileges(table) & wanted) == 0) {
            throw new NamespaceException(Reason.NOT_PERMITTED, "permission denied for table " + table.name());
        }
    }

    private @Nullable StoredTable visible(@Nullable StoredTable table) {
        return table == null || privileges(table) == 0 ? null : table;
    }

    @Override
    public final @Nullable StoredTable find(String name) {
        return visible(all.find(name));
    }

    @Override
    public final @Nullable StoredTable findByOtherName(String name) {
        return visible(all.findByOtherName(name));
    }

    @Override
    public final List<StoredTable> list() {
        return all.list().stream().filter(table -> privileges(table) != 0).toList();
    }

    @Override
    public final @Nullable StoredTable latest(StoredTable table) {
        return visible(all.latest(table));
    }

    @Override
    public final byte @Nullable [] get(StoredTable table, long space, byte[] key) {
        requireAny(table, StoredTable.ALL);
        return all.get(table, space, key);
    }

    @Override
    public final List<byte @Nullable []> multiGet(StoredTable table, long space, List<byte[]> keys) {
        requireAny(table, StoredTable.ALL);
        return all.multiGet(table, space, keys);
    }

    @Override
    public final Cursor scan(StoredTable table, long space, byte @Nullable [] from, byte @Nullable [] to,
            boolean reverse) {
        requireAny(table, StoredTable.ALL);
        return all.scan(table, space, from, to, reverse);
    }

    @Override
    public final @Nullable CachedRows cachedRows(StoredTable table, int[] columnIds,
            Function<int[], CachedRows.Builder> builders) {
        requireAny(table, StoredTable.ALL);
        return all.cachedRows(table, columnIds, builders);
    }

    @Override
    public final @Nullable CachedRows cachedEntries(StoredTable table, long space, int[] columnIds,
            Function<int[], CachedRows.Builder> builders) {
        requireAny(table, StoredTable.ALL);
        return all.cachedEntries(table, space, columnIds, builders);
    }

    @Override
    public final void prefetch(StoredTable table, long space, List<RegionScans.RowKeys> ranges) {
        requireAny(table, StoredTable.ALL);
        all.prefetch(table, space, ranges);
    }

    @Override
    public final List<byte[]> sampleKeys(StoredTable table, int count) {
        requireAny(table, StoredTable.SELECT);
        return all.sampleKeys(table, count);
    }

    @Override
    public final Size size(StoredTable table) {
        requireAny(table, StoredTable.ALL);
        return all.size(table);
    }

    @Override
    public final long reservedValues(StoredTable table, long sequence) {
        requireAny(table, StoredTable.ALL);
        return all.reservedValues(table, sequence);
    }

    @Override
    public final long latestReservedValues(StoredTable table, long sequence) {
        requireAny(table, StoredTable.ALL);
        return all.latestReservedValues(table, sequence);
    }

    @Override
    public final Usage usage() {
        rights.requireAdministrator("read the total size of a mount's tables");
        return all.usage();
    }
}
