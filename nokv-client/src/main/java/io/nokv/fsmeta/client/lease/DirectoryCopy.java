package io.nokv.fsmeta.client.lease;

import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.FileName;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The part of a directory that has been read under one lease. It exists before the lease is requested, so that an early recall finds it. */
final class DirectoryCopy {
    /** The name of a directory in its parent. */
    record Place(long parent, FileName name) {}

    final long holder;
    final DirectoryLease lease;
    /** The directory's own attributes; null until the lease is granted. */
    @Nullable
    CachedEntry own;
    /** Null for a root, and if the user may not see the parent. */
    @Nullable
    Place place;
    /** All entries up to {@link #listedThrough}, and some beyond it. */
    final NavigableMap<FileName, CachedEntry> entries = new TreeMap<>();
    @Nullable
    FileName listedThrough;
    boolean isComplete;
    /** The covered inodes whose extended attributes have to be read. */
    final Set<Long> withoutXattrs = new LinkedHashSet<>();
    /** The loans of {@link #place} that may not have ended. */
    final List<NameLoan> loans = new ArrayList<>(0);
    long bytes;
    boolean isLoading;
    boolean isDropped;
    /** Whether a commit waits for the release. */
    boolean isRecalled;

    DirectoryCopy(long holder, DirectoryLease lease) {
        this.holder = holder;
        this.lease = lease;
    }

    long inode() {
        return lease.directory();
    }

    /** Returns whether the directory lacks a name unless {@link #entries} has it. */
    boolean hasListed(FileName name) {
        return isComplete || (listedThrough != null && name.compareTo(listedThrough) <= 0);
    }
}
