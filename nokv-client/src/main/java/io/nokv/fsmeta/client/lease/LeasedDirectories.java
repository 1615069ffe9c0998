package io.nokv.fsmeta.client.lease;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamePage;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Xattr;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The reads that a client can serve from its copies of leased directories. A result includes every commit of another client, and every change that has
 * returned from this class. Each read returns null if the caller has to send an ordinary request. Thread-safe.
 */
public final class LeasedDirectories implements AutoCloseable {
    /** The root has this name without an entry. */
    private static final FileName TRASH = FileName.of(".trash");
    private static final int XATTR_BATCH = 256;
    private static final int MAX_XATTR_BYTES = 4_096;

    /**
     * The result of a lookup.
     *
     * @param entry null if the name does not exist
     * @param loan null unless it was requested and the entry is a leased directory
     */
    public record Lookup(@Nullable Entry entry, @Nullable NameLoan loan) {}

    private final Namespace namespace;
    private final String mount;
    private final LeaseHost host;
    private final Copies copies;
    private final Flights flights = new Flights();
    private final LeaseRenewals renewals;
    private final Loads loads;

    /** @param maxBytes the limit on the memory of the copies; 0 turns leases off */
    public LeasedDirectories(Namespace namespace, String mount, LeaseHost host, long maxBytes) {
        this.namespace = namespace;
        this.mount = mount;
        this.host = host;
        this.copies = new Copies(maxBytes);
        this.renewals = new LeaseRenewals(namespace, mount, host, copies);
        this.loads = new Loads(namespace, mount, host, copies, flights, renewals);
        if (maxBytes == 0) {
            renewals.close();
        }
    }

    /** Returns the memory of the copies. */
    public long bytes() {
        synchronized (copies) {
            return copies.bytes();
        }
    }

    /** Runs a read of the copies if they are valid now. */
    private <T> @Nullable T ifValid(Supplier<@Nullable T> read) {
        synchronized (copies) {
            return renewals.validNanos(host.nanos()) > 0 ? read.get() : null;
        }
    }

    // ---- names --------------------------------------------------------------------------------------------------

    /** Looks a name up, with at most one request for a lease. The caller must call {@link NameLoan#sent} on a loan. */
    public @Nullable Lookup lookup(long parent, FileName name, boolean wantsLoan) {
        if ((parent == Namespace.ROOT_INODE && name.equals(TRASH)) || !renewals.ensureValid()) {
            return null;
        }
        Lookup cached = ifValid(() -> {
            loads.countLookup();
            return cached(parent, name, wantsLoan);
        });
        if (cached != null) {
            return cached;
        }
        long directory = directoryToLoad(parent, name);
        DirectoryLease.Page page = directory == 0
                ? null
                : loads.load(directory, directory == parent ? name : null, false);
        if (page == null) {
            return null;
        }
        cached = ifValid(() -> cached(parent, name, wantsLoan));
        if (cached != null) {
            return cached;
        } else if (directory == parent) {
            DirectoryLease.Item named = page.named();
            return new Lookup(named == null ? null : named.entry(), null);
        }
        Entry entry = page.directory().entry();
        return entry.parent() == parent && name.equals(entry.name()) ? new Lookup(entry, null) : null;
    }

    private @Nullable Lookup cached(long parent, FileName name, boolean wantsLoan) {
        DirectoryCopy child = copies.at(parent, name);
        if (child != null) {
            Attributes attributes = child.own == null ? null : child.own.attributes;
            return attributes == null
                    ? null
                    : new Lookup(new Entry(parent, name, attributes), wantsLoan ? lend(child) : null);
        }
        DirectoryCopy copy = copies.granted(parent);
        CachedEntry entry = copy == null ? null : copy.entries.get(name);
        if (entry == null) {
            return copy != null && copy.hasListed(name) ? new Lookup(null, null) : null;
        }
        return entry.attributes == null ? null : new Lookup(new Entry(parent, name, entry.attributes), null);
    }

    /** Returns the directory whose lease would cover an entry, or 0 for a hard-linked file. A subdirectory needs its own lease. */
    private long directoryToLoad(long parent, FileName name) {
        synchronized (copies) {
            DirectoryCopy child = copies.at(parent, name);
            DirectoryCopy copy = copies.granted(parent);
            CachedEntry entry = copy == null ? null : copy.entries.get(name);
            if (child != null) {
                return child.inode();
            } else if (entry == null || entry.state != CachedEntry.State.UNCOVERED) {
                return parent;
            }
            return entry.type == FileType.DIRECTORY ? entry.inode : 0;
        }
    }

    private @Nullable NameLoan lend(DirectoryCopy copy) {
        long now = host.nanos();
        long nanos = renewals.validNanos(now) - NameLoan.MARGIN_NANOS;
        if (nanos <= 0) {
            return null;
        }
        NameLoan loan = new NameLoan(host, now, nanos, () -> {
            synchronized (copies) {
                copies.drop(copy);
            }
            renewals.drainLater();
        });
        // The new loan outlasts the settled ones, because the valid time never shrinks.
        copy.loans.removeIf(NameLoan::isSettled);
        copy.loans.add(loan);
        return loan;
    }

    /** Returns up to {@code limit} names that follow {@code after}, which is null for the start. The page has no version. */
    public @Nullable NamePage list(long directory, @Nullable FileName after, int limit) {
        if (!renewals.ensureValid()) {
            return null;
        }
        NamePage page = ifValid(() -> listed(directory, after, limit));
        return page != null || !continuesCopy(directory, after) || loads.load(directory, null, true) == null
                ? page
                : ifValid(() -> listed(directory, after, limit));
    }

    private boolean continuesCopy(long directory, @Nullable FileName after) {
        synchronized (copies) {
            DirectoryCopy copy = copies.granted(directory);
            return after == null || (copy != null && copy.hasListed(after));
        }
    }

    private @Nullable NamePage listed(long directory, @Nullable FileName after, int limit) {
        DirectoryCopy copy = copies.granted(directory);
        if (copy == null) {
            return null;
        }
        List<NamePage.Item> items = new ArrayList<>();
        boolean hasMore = !copy.isComplete;
        for (CachedEntry entry : (after == null ? copy.entries : copy.entries.tailMap(after, false)).values()) {
            if (items.size() == limit || entry.name == null || !copy.hasListed(entry.name)) {
                hasMore = true;
                break;
            }
            items.add(new NamePage.Item(entry.name, entry.inode, entry.type));
        }
        return hasMore && items.isEmpty()
                ? null
                : new NamePage(items, hasMore ? items.get(items.size() - 1).name() : null, 0);
    }

    // ---- attributes ---------------------------------------------------------------------------------------------

    /** Returns the entry that covers an inode, after any renewal or load that this needs. */
    private Copies.@Nullable Covered covered(long inode) {
        boolean isOutdated;
        synchronized (copies) {
            isOutdated = copies.covered(inode) == null;
            if (isOutdated && copies.granted(inode) == null) {
                return null;
            }
        }
        if (renewals.ensureValid() && isOutdated) {
            loads.load(inode, null, false);
        }
        return ifValid(() -> copies.covered(inode));
    }

    public @Nullable Attributes attributes(long inode) {
        Copies.Covered covered = covered(inode);
        return covered == null ? null : covered.entry().attributes;
    }

    /** Returns false if leases are turned off, or the server grants none. */
    public boolean mayLease() {
        synchronized (copies) {
            return renewals.mayLease();
        }
    }

    /**
     * Returns the attributes of a leased directory, with a loan unless its lease is about to end. The caller must call {@link NameLoan#sent} on the loan.
     * The other cache must discard attributes that it requested before {@link LeaseHost#expireAttributes}, because a recall does not wait for their
     * installation.
     */
    public @Nullable Lookup lendAttributes(long directory) {
        return covered(directory) == null ? null : ifValid(() -> {
            DirectoryCopy copy = copies.granted(directory);
            Attributes attributes = copy == null || copy.own == null ? null : copy.own.attributes;
            if (copy == null || attributes == null) {
                return null;
            }
            NameLoan loan = lend(copy);
            if (loan != null) {
                loan.installed();
            }
            return new Lookup(new Entry(0, null, attributes), loan);
        });
    }

    /** Returns all extended attributes of an inode. If the copy lacks them, one request reads those of many inodes of its directory. */
    public @Nullable List<Xattr> xattrs(long inode) {
        Copies.Covered covered = covered(inode);
        if (covered == null || !covered.entry().lacksXattrs()) {
            return covered == null ? null : covered.entry().xattrs;
        }
        List<Copies.Covered> batch = new ArrayList<>(List.of(covered));
        synchronized (copies) {
            for (long other : covered.copy().withoutXattrs) {
                Copies.Covered sibling = copies.covered(other);
                if (batch.size() == XATTR_BATCH) {
                    break;
                } else if (other != inode && sibling != null) {
                    batch.add(sibling);
                }
            }
        }
        List<List<Xattr>> found;
        try {
            found = namespace.batchListXattrs(mount, batch.stream().map(each -> each.entry().inode).toList(), 0);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return null;
        }
        synchronized (copies) {
            for (int i = 0; i < found.size(); i++) {
                Copies.Covered each = batch.get(i);
                // Any change since would have replaced the entry, or dropped its copy.
                if (each.equals(copies.covered(each.entry().inode))) {
                    List<Xattr> all = found.get(i);
                    copies.put(each.copy(),
                            each.entry().withXattrs(CachedEntry.bytesOf(all) > MAX_XATTR_BYTES ? null : all));
                }
            }
            copies.limit();
        }
        renewals.drainLater();
        return found.get(0);
    }

    // ---- changes ------------------------------------------------------------------------------------------------

    /**
     * Commits a transaction without recalling this client's leases, and applies it to the copies.
     *
     * @param send commits its argument durably, on the calling thread. If names change, that has further steps at its end, so it needs a new request id
     * @return the results of {@code steps}
     */
    public List<MutationResult> change(List<? extends Operation> steps,
            Function<List<? extends Operation>, List<MutationResult>> send) {
        if (!steps.stream().allMatch(OwnChange::isSupported)) {
            return send.apply(steps); // It recalls the leases, like the commit of another client.
        }
        OwnChange change;
        long holder;
        synchronized (copies) {
            change = new OwnChange(copies, flights, steps);
            holder = renewals.holder();
        }
        List<MutationResult> results = asHolder(holder, () -> send.apply(change.toSend(mount)), change::failed);
        synchronized (copies) {
            change.committed(results);
        }
        renewals.drainLater();
        return results.subList(0, steps.size());
    }

    /**
     * Works like {@link #change} for calls that may change the content of one file.
     *
     * @param calls return the attributes of the file after all their commits
     */
    public Attributes changeContent(long inode, Supplier<Attributes> calls) {
        Flights.Flight flight;
        long holder;
        synchronized (copies) {
            flight = flights.begin(Set.of(inode));
            holder = renewals.holder();
        }
        Attributes attributes = asHolder(holder, calls, () -> {
            flights.end(flight, List.of());
            Copies.Covered covered = copies.covered(inode);
            if (covered != null) {
                copies.put(covered.copy(), covered.entry().withoutAttributes(CachedEntry.State.OUTDATED));
            }
        });
        synchronized (copies) {
            flights.end(flight, List.of());
            OwnChange.update(copies, flight, attributes, OwnChange.Kept.ACLS);
        }
        return attributes;
    }

    /** Runs calls as the holder. Unless a failure proves that nothing has changed, it ends all leases: the commit could still happen. */
    private <T> T asHolder(long holder, Supplier<T> calls, Runnable onFailure) {
        try {
            return CallContext.current().withLeaseHolder(holder).call(calls);
        } catch (RuntimeException | Error e) {
            if (!(e instanceof NamespaceException rejected && rejected.reason().isConclusive())) {
                renewals.abandon();
            }
            synchronized (copies) {
                onFailure.run();
            }
            throw e;
        }
    }

    /** Ends all leases. The cache that has received loans must be gone. */
    @Override
    public void close() {
        renewals.close();
    }
}
