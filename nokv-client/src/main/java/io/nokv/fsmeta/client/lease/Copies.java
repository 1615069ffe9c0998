package io.nokv.fsmeta.client.lease;

import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.client.lease.DirectoryCopy.Place;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * All copies of a client with their indexes, within a limit on their memory. A dropped copy serves nothing, and is <em>draining</em> until its loans have
 * been invalidated. All classes of this package synchronize on the instance, and make no call while they do.
 */
final class Copies {
    private static final int COPY_BYTES = 512;

    /** An inode whose attributes a lease covers. */
    record Covered(DirectoryCopy copy, CachedEntry entry) {}

    private final long maxBytes;
    /** By inode, the least recently used first. */
    private final Map<Long, DirectoryCopy> live = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<Long, DirectoryCopy> draining = new HashMap<>();
    private final Map<Place, DirectoryCopy> byPlace = new HashMap<>();
    private final Map<Long, Covered> byInode = new HashMap<>();
    /** The dropped copies that no task is draining yet. */
    private List<DirectoryCopy> dropped = new ArrayList<>();
    private long bytes;
    private long lastLeaseId;

    Copies(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    long bytes() {
        return bytes;
    }

    /** Returns an upper bound of the number of entries that fit. */
    long maxEntries() {
        return maxBytes / CachedEntry.ENTRY_BYTES;
    }

    /** Returns the copy of a directory, or null unless its lease has been granted. */
    @Nullable
    DirectoryCopy granted(long directory) {
        DirectoryCopy copy = live.get(directory);
        return copy == null || copy.own == null ? null : copy;
    }

    /** Returns the copy of a directory in any state, or null. */
    @Nullable
    DirectoryCopy any(long directory) {
        DirectoryCopy copy = live.get(directory);
        return copy != null ? copy : draining.get(directory);
    }

    @Nullable
    DirectoryCopy at(long parent, FileName name) {
        DirectoryCopy copy = byPlace.get(new Place(parent, name));
        return copy == null ? null : live.get(copy.inode());
    }

    @Nullable
    Covered covered(long inode) {
        return byInode.get(inode);
    }

    /** Creates an empty copy of a directory that has none. */
    DirectoryCopy create(long holder, long directory) {
        DirectoryCopy copy = new DirectoryCopy(holder, new DirectoryLease(directory, ++lastLeaseId));
        live.put(directory, copy);
        charge(copy, COPY_BYTES);
        return copy;
    }

    /** Returns whether a copy may grow. One directory gets at most half of the memory. */
    boolean hasRoom(DirectoryCopy copy) {
        return copy.bytes < maxBytes / 2;
    }

    private void charge(DirectoryCopy copy, long more) {
        copy.bytes += more;
        bytes += more;
    }

    /** Records the name that a directory has now. A draining copy needs it too, because the other cache has moved its name. */
    void place(DirectoryCopy copy, Entry entry) {
        byPlace.remove(copy.place, copy);
        copy.place = entry.name() == null ? null : new Place(entry.parent(), entry.name());
        if (copy.place != null && !copy.isDropped) {
            byPlace.put(copy.place, copy);
        }
    }

    /** Adds or replaces an entry, or the directory's own attributes. */
    void put(DirectoryCopy copy, CachedEntry entry) {
        if (entry.name == null) {
            unindex(copy, copy.own);
            copy.own = entry;
        } else {
            unindex(copy, copy.entries.put(entry.name, entry));
        }
        charge(copy, entry.bytes());
        if (entry.state == CachedEntry.State.COVERED) {
            byInode.put(entry.inode, new Covered(copy, entry));
        }
        if (entry.lacksXattrs()) {
            copy.withoutXattrs.add(entry.inode);
        }
    }

    /** Removes a name, and returns the entry that it had in the copy. */
    @Nullable
    CachedEntry remove(DirectoryCopy copy, FileName name) {
        CachedEntry entry = copy.entries.remove(name);
        unindex(copy, entry);
        return entry;
    }

    private void unindex(DirectoryCopy copy, @Nullable CachedEntry entry) {
        if (entry != null) {
            charge(copy, -entry.bytes());
            if (byInode.remove(entry.inode, new Covered(copy, entry))) {
                copy.withoutXattrs.remove(entry.inode);
            }
        }
    }

    /** Drops the least recently used copies while there are too many bytes. */
    void limit() {
        while (bytes > maxBytes) {
            drop(live.values().iterator().next());
        }
    }

    void drop(@Nullable DirectoryCopy copy) {
        if (copy == null || copy.isDropped) {
            return;
        }
        copy.isDropped = true;
        live.remove(copy.inode());
        byPlace.remove(copy.place, copy);
        unindex(copy, copy.own);
        copy.entries.values().forEach(entry -> unindex(copy, entry));
        copy.entries.clear();
        copy.own = null;
        charge(copy, -COPY_BYTES);
        draining.put(copy.inode(), copy);
        dropped.add(copy);
    }

    void dropAll() {
        List.copyOf(live.values()).forEach(this::drop);
    }

    /** Returns the copies that have been dropped since the last call. The caller must drain them. */
    List<DirectoryCopy> takeDropped() {
        if (dropped.isEmpty()) {
            return List.of();
        }
        List<DirectoryCopy> taken = dropped;
        dropped = new ArrayList<>();
        return taken;
    }

    void drained(DirectoryCopy copy) {
        draining.remove(copy.inode());
    }

    void clearDraining() {
        dropped.clear();
        draining.clear();
    }

    boolean isDraining(long holder) {
        return draining.values().stream().anyMatch(copy -> copy.holder == holder);
    }
}
