package io.nokv.fsmeta.client.lease;

import io.nokv.fsmeta.api.DirectoryLease;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.client.RetryPolicy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The requests that lease directories and fill their copies. A directory has at most one in flight. Thread-safe. */
final class Loads {
    /** The entries that a lookup reads first. Each further one doubles the copy, so a single lookup in a large directory stays cheap. */
    private static final int FIRST_ENTRIES = 128;
    /** The entries that each lookup adds to the {@link #prefetchBudget}. */
    private static final int ENTRIES_PER_LOOKUP = 4;
    private static final int MAX_DENIALS = 4_096;
    /** The pause after a response that overlapped with a change of this client. */
    private static final int DISTURBED_MILLIS = 20;

    private final Namespace namespace;
    private final String mount;
    private final LeaseHost host;
    private final Copies copies;
    private final Flights flights;
    private final LeaseRenewals renewals;
    /** The times before which directories are not requested again, the oldest first. */
    private final Map<Long, Long> denied = new LinkedHashMap<>();
    /**
     * The number of entries that may still be read without a listing; negative after concurrent loads. Without it, shuffled lookups in more files than
     * fit would each read a page that is evicted before its use.
     */
    private long prefetchBudget;

    Loads(Namespace namespace, String mount, LeaseHost host, Copies copies, Flights flights, LeaseRenewals renewals) {
        this.namespace = namespace;
        this.mount = mount;
        this.host = host;
        this.copies = copies;
        this.flights = flights;
        this.renewals = renewals;
        this.prefetchBudget = copies.maxEntries();
    }

    /** Refills the budget for one lookup. The caller has the lock. */
    void countLookup() {
        prefetchBudget = Math.min(copies.maxEntries(), prefetchBudget + ENTRIES_PER_LOOKUP);
    }

    /**
     * Leases a directory, or reads more of it. The response is current even if it cannot be cached.
     *
     * @param name a name to look up
     * @param isListing whether the caller wants all entries
     * @return null if the request is pointless or has been rejected. An ordinary read then gives the result
     */
    DirectoryLease.@Nullable Page load(long directory, @Nullable FileName name, boolean isListing) {
        DirectoryCopy copy;
        DirectoryLease.Request request;
        Flights.Flight flight;
        synchronized (copies) {
            DirectoryCopy existing = copies.any(directory);
            Long deniedUntil = denied.get(directory);
            if (renewals.holder() == 0 || (deniedUntil != null && host.nanos() - deniedUntil < 0)
                    || (existing != null && (existing.isDropped || existing.isLoading
                            || (!copies.hasRoom(existing) && (name != null || isListing))))) {
                return null;
            }
            copy = existing != null ? existing : copies.create(renewals.holder(), directory);
            copy.isLoading = true;
            int wanted = isListing ? DirectoryLease.MAX_ENTRIES : entriesToPrefetch(copy);
            request = new DirectoryLease.Request(copy.holder, copy.lease, name, copy.listedThrough,
                    copy.isComplete || !copies.hasRoom(copy) ? 0 : Math.min(wanted, DirectoryLease.MAX_ENTRIES));
            flight = flights.begin(Set.of());
        }
        DirectoryLease.Page page = null;
        try {
            page = namespace.leaseDirectory(mount, request);
        } catch (NamespaceException e) {
            if (RetryPolicy.isTemporary(e.reason())) {
                throw e;
            }
        } finally {
            synchronized (copies) {
                flights.end(flight, List.of());
                prefetchBudget -= page == null || isListing ? 0 : page.entries().size();
                finish(copy, flight, page);
            }
            renewals.drainLater();
        }
        return page;
    }

    private int entriesToPrefetch(DirectoryCopy copy) {
        return (int) Math.min(Math.max(FIRST_ENTRIES, copy.entries.size()), Math.max(0, prefetchBudget));
    }

    private void finish(DirectoryCopy copy, Flights.Flight flight, DirectoryLease.@Nullable Page page) {
        copy.isLoading = false;
        if (page == null || !page.isGranted() || flight.isDisturbed(copy.inode())) {
            deny(copy.inode(), page == null
                    ? DirectoryLease.TERM_MILLIS
                    : Math.max(page.retryMillis(), DISTURBED_MILLIS));
            if (copy.own == null) {
                copies.drop(copy);
            }
        } else if (!copy.isDropped) {
            merge(copy, flight, page);
            copies.limit();
        }
    }

    private void deny(long directory, long millis) {
        denied.remove(directory);
        denied.put(directory, host.nanos() + TimeUnit.MILLISECONDS.toNanos(millis));
        if (denied.size() > MAX_DENIALS) {
            denied.remove(denied.keySet().iterator().next());
        }
    }

    private void merge(DirectoryCopy copy, Flights.Flight flight, DirectoryLease.Page page) {
        copies.put(copy, CachedEntry.of(null, page.directory()));
        copies.place(copy, page.directory().entry());
        for (DirectoryLease.Item item : page.entries()) {
            put(copy, flight, item);
            copy.listedThrough = item.entry().name();
        }
        copy.isComplete |= page.isComplete();
        DirectoryLease.Item named = page.named();
        if (named != null) {
            put(copy, flight, named);
        }
    }

    private void put(DirectoryCopy copy, Flights.Flight flight, DirectoryLease.Item item) {
        CachedEntry entry = CachedEntry.of(item.entry().name(), item);
        copies.put(copy, item.isCovered() && flight.isDisturbed(entry.inode)
                ? entry.withoutAttributes(CachedEntry.State.OUTDATED)
                : entry);
    }
}
