package io.nokv.kv.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Promise;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.control.rpc.Rpc;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.store.CommittedChanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The change logs of all regions as one, in version order. A commit is logged in its home region, and the entry stays there when the region is split.
 * Thread-safe.
 */
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
final class MergedChangeLog {
    /** The regions of a store share this budget, but each may return at least the second. */
    private static final int PAGE_BYTES = 1 << 20;
    private static final int MIN_REGION_BYTES = 4 << 10;
    /** How long another node holds a question for news. It bounds the delay of events whose leader has changed. */
    private static final long NEWS_NANOS = 500_000_000L;

    private record Span(Timestamp after, Timestamp last) {}

    private record Change(Timestamp commitTs, byte[] annotation) {}

    /** @param reached the region has no other changes up to here */
    private record Page(List<Change> changes, Timestamp reached) {}

    private static final Codec<List<Change>> CHANGES = new Codec<Change>(
            (out, change) -> out.u64(change.commitTs.value()).bytes(change.annotation),
            in -> new Change(Wire.TIMESTAMP.read(in), in.bytes())).list();
    private static final Call<Span, Page> READ = new Call<>(23, "changes",
            new Codec<>((out, span) -> out.u64(span.after.value()).u64(span.last.value()),
                    in -> new Span(Wire.TIMESTAMP.read(in), Wire.TIMESTAMP.read(in))),
            new Codec<>((out, page) -> {
                CHANGES.write(out, page.changes);
                out.u64(page.reached.value());
            }, in -> new Page(CHANGES.read(in), Wire.TIMESTAMP.read(in))));
    private static final Call<Timestamp, Timestamp> NEWS = new Call<>(24, "news", Wire.TIMESTAMP, Wire.TIMESTAMP);

    /** The newest version of something, for which flows can wait. */
    private final class Newest {
        private Timestamp version = Timestamp.ZERO;
        private @Nullable Promise<Void> risen;

        /** Also wakes those who wait for a higher version than {@code to}. */
        void raise(Timestamp to) {
            Promise<Void> waiting;
            synchronized (this) {
                version = Timestamp.max(version, to);
                waiting = risen;
                risen = null;
            }
            if (waiting != null) {
                waiting.complete(null);
            }
        }

        /** Returns the version if it is above {@code after}; else after the next {@link #raise}, or when the time is over. */
        Timestamp await(Timestamp after, long nanos) {
            Promise<Void> next;
            synchronized (this) {
                if (version.isAfter(after)) {
                    return version;
                }
                next = risen == null ? regions.ports().scheduler().promise() : risen;
                risen = next;
            }
            Patience.await(regions.ports().scheduler(), next, nanos);
            synchronized (this) {
                return version;
            }
        }
    }

    private final Regions regions;
    private final Rpc rpc;
    private final StoreQueries stores;
    private final StoreQueries.Endpoint<Span, Page> read;
    /** The newest commit that this node has logged, and the newest that it knows any node to have logged. */
    private final Newest logged = new Newest();
    private final Newest heard = new Newest();
    private final Set<Long> asked = ConcurrentHashMap.newKeySet();

    MergedChangeLog(Regions regions, StoreQueries stores, Rpc rpc) {
        this.regions = regions;
        this.rpc = rpc;
        this.stores = stores;
        this.read = stores.endpoint(READ, MergedChangeLog::page);
        rpc.serve(NEWS, after -> logged.await(after, NEWS_NANOS));
    }

    /** Notes a commit that has entered the log of a region of this node. */
    void logged(Timestamp commitTs) {
        logged.raise(commitTs);
        heard.raise(commitTs);
    }

    /** Waits until some region may have a change above {@code after}. It can return without one. */
    void awaitChanges(Timestamp after, long timeoutNanos) {
        for (StoreQueries.Share share : stores.plan(regions.clientPatience()).shares()) {
            long node = share.node();
            if (!regions.router().isLocal(share.routes().getFirst()) && asked.add(node)) {
                rpc.send(node, NEWS, after, 2 * NEWS_NANOS).whenDone((newest, _) -> {
                    asked.remove(node);
                    if (newest != null) {
                        // Also after an answer without news, so that the waiter asks that node again.
                        heard.raise(newest);
                    }
                });
            }
        }
        heard.await(after, Math.min(timeoutNanos, NEWS_NANOS));
    }

    private static Page page(List<LedRegion> written, Span span) {
        int maxBytes = Math.max(MIN_REGION_BYTES, PAGE_BYTES / Math.max(1, written.size()));
        return cut(merge(written.stream().map(region -> page(region, span, maxBytes)).toList(), span));
    }

    /** Shortens a page to about the budget. Each region returns at least one change, which can be as large as a response. */
    private static Page cut(Page page) {
        long bytes = 0;
        for (int i = 0; i < page.changes.size(); i++) {
            Change change = page.changes.get(i);
            bytes += change.annotation.length;
            if (i > 0 && bytes > 2L * PAGE_BYTES && change.commitTs.isAfter(page.changes.get(i - 1).commitTs)) {
                return new Page(page.changes.subList(0, i), page.changes.get(i - 1).commitTs);
            }
        }
        return page;
    }

    private static Page page(LedRegion region, Span span, int maxBytes) {
        List<Change> page = new ArrayList<>();
        long bytes = 0;
        try (CommittedChanges changes = region.changes(span.after, span.last)) {
            while (changes.next()) {
                // Regions of release 0.2.0 could commit at the same version.
                if (bytes >= maxBytes && !changes.commitTs().equals(page.getLast().commitTs)) {
                    return new Page(page, page.getLast().commitTs);
                }
                page.add(new Change(changes.commitTs(), changes.annotation()));
                bytes += page.getLast().annotation.length + Long.BYTES;
            }
        }
        return new Page(page, span.last);
    }

    /** Returns what was committed above {@code after}, up to {@code last}. VERSION_TOO_OLD if some of that may be gone. */
    CommittedChanges changes(Timestamp after, Timestamp last) {
        return new Merged(merge(new Span(after, last)), last);
    }

    private Page merge(Span span) {
        return merge(read.ask(span.after, span, regions.clientPatience()).byStore(), span);
    }

    private static Page merge(List<Page> pages, Span span) {
        Timestamp reached = pages.stream().map(Page::reached).reduce(span.last, Timestamp::min);
        // A merge copies a log, and release 0.2.0 copied one at each split.
        TreeSet<Change> changes = new TreeSet<>(
                Comparator.comparing(Change::commitTs).thenComparing(Change::annotation, Bytes.ORDER));
        pages.forEach(page -> page.changes.stream().filter(change -> !change.commitTs.isAfter(reached))
                .forEach(changes::add));
        return new Page(List.copyOf(changes), reached);
    }

    private final class Merged implements CommittedChanges {
        private final Timestamp last;
        private Page page;
        private int index = -1;

        Merged(Page first, Timestamp last) {
            this.page = first;
            this.last = last;
        }

        @Override
        public boolean next() {
            while (++index >= page.changes.size()) {
                if (!page.reached.isBefore(last)) {
                    return false;
                }
                page = merge(new Span(page.reached, last));
                index = -1;
            }
            return true;
        }

        @Override
        public Timestamp commitTs() {
            return page.changes.get(index).commitTs;
        }

        @Override
        public byte[] annotation() {
            return page.changes.get(index).annotation;
        }

        @Override
        public void close() {}
    }
}
