package io.nokv.kv.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.base.error.StaleVersionException;
import io.nokv.control.route.Route;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.store.StoredRow;
import io.nokv.raft.region.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A reader at the node's last known version, for a call that has already arrived. It reads only rows of which this node can prove, as their leader,
 * that the version has all their acknowledged commits. The model is {@code spec/Speculation.tla}. Thread-safe.
 */
final class SpeculativeReader implements RowReader {
    private final Regions regions;
    private final RowReader rows;
    /** The last region that this node is known to have led after the call arrived. */
    private volatile @Nullable LedRegion leased;

    SpeculativeReader(Regions regions, RowReader rows) {
        this.regions = regions;
        this.rows = rows;
    }

    @Override
    public Timestamp at() {
        return rows.at();
    }

    @Override
    public @Nullable StoredRow get(byte[] key) {
        requireCurrent(key);
        return rows.get(key);
    }

    @Override
    public List<StoredRow> multiGet(List<byte[]> sortedKeys) {
        sortedKeys.forEach(this::requireCurrent);
        return rows.multiGet(sortedKeys);
    }

    @Override
    public Rows scan(byte[] from, byte @Nullable [] to, boolean reverse) {
        KeyRange range = new KeyRange(from, to);
        LedRegion region = regionOf(from);
        if (!region.keys().intersect(range).equals(range) || region.mayHaveForeignCommits(range, at())) {
            throw new StaleVersionException();
        }
        return rows.scan(from, to, reverse);
    }

    private void requireCurrent(byte[] key) {
        if (regionOf(key).mayHaveForeignCommits(new KeyRange(key, Bytes.successor(key)), at())) {
            throw new StaleVersionException();
        }
    }

    private LedRegion regionOf(byte[] key) {
        LedRegion region = leased;
        if (region != null && region.keys().contains(key)) {
            return region;
        }
        Route route = regions.router().routes().get(Regions.place(key));
        if (route == null || !regions.leads(route)) {
            throw new StaleVersionException();
        }
        try {
            region = regions.led(route);
            region.requireLease();
        } catch (NokvException _) {
            // An ordinary read finds the new leader.
            throw new StaleVersionException();
        }
        leased = region;
        return region;
    }
}
