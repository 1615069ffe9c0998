package io.nokv.kv.cluster;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.route.Router;
import io.nokv.control.rpc.Call;
import io.nokv.control.rpc.Codec;
import io.nokv.control.rpc.Patience;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.TimestampClient;
import io.nokv.control.time.Topics;
import io.nokv.kv.cluster.ChangeFormat.Audience;
import io.nokv.kv.layout.ChangeCopy;
import io.nokv.kv.layout.DecisionKey;
import io.nokv.kv.layout.FenceKey;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.kv.leader.LedRegion;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.store.Annotation;
import io.nokv.kv.store.EngineFence;
import io.nokv.kv.store.WriteSet;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rules that put each commit into a log that its readers read. Thread-safe.
 *
 * <p>A commit is logged in its home region. A reader whose prefix has no key in the home gets its part as a {@link ChangeCopy}. If copies cannot serve
 * all readers, the root becomes the home, and the commit announces {@link #ROOT_TOPIC}. Earlier releases did neither, so the rules hold only for the
 * commits after {@link #since}.
 */
final class ChangePlacement {
    /** The topic of the commits in the root's log that concern the readers of other regions. No topic of the layer above is negative. */
    static final long ROOT_TOPIC = -1;

    /** A larger annotation is not copied, so that copies add little to the batch of a region. */
    private static final int MAX_COPIED_BYTES = 1 << 20;
    private static final long RETRY_NANOS = 100_000_000L;
    private static final Call<Boolean, Timestamp> SINCE = new Call<>(33, "placed changes", Codec.BOOLEAN,
            Wire.TIMESTAMP);

    /** The writes of one attempt to commit, in key order, and those among them of its home. */
    record Placed(WriteSet writes, Regions.Group<Mutation> home) {}

    private final Regions regions;
    private final TimestampClient timestamps;
    private final KvNode.Host host;
    private final long commitMillis;
    private final Router.Endpoint<Boolean, Timestamp> root;
    private volatile @Nullable ChangeFormat format;
    private volatile Timestamp since = Timestamp.MAX;
    private volatile boolean closed;

    /** @param commitMillis how long a home works on one attempt */
    ChangePlacement(Regions regions, TimestampClient timestamps, KvNode.Host host, long commitMillis) {
        this.regions = regions;
        this.timestamps = timestamps;
        this.host = host;
        this.commitMillis = commitMillis;
        this.root = regions.endpoint(SINCE, (region, _) -> storedSince(region));
    }

    /** Sets the format of annotations. Without one, commits are logged only in their homes. */
    synchronized void use(ChangeFormat given) {
        if (format == null) {
            format = given;
            regions.ports().scheduler().execute("placed-changes", this::learnSince);
        }
    }

    /** @throws NokvException OVERLOADED if the layer above has not started yet */
    ChangeFormat format() {
        ChangeFormat known = format;
        if (known == null) {
            throw new NokvException(FailureCode.OVERLOADED,
                    "node " + host.id() + " cannot filter the change log while it starts; try again");
        }
        return known;
    }

    /** Returns a version after which all commits follow the rules, or {@link Timestamp#MAX} until this node knows one. Does not wait. */
    Timestamp since() {
        return since;
    }

    private void learnSince() {
        try {
            if (!closed) {
                since = root.call(Bytes.EMPTY, true, regions.clientPatience());
            }
        } catch (NokvException _) {
            regions.ports().scheduler().after(RETRY_NANOS, "placed-changes", this::learnSince);
        }
    }

    /** Runs on the root's leader. Concurrent calls may store different versions, and each of them is valid. */
    private Timestamp storedSince(LedRegion region) {
        EngineFence fence = new EngineFence(region.engine(), FenceKey.PLACED_CHANGES);
        Timestamp stored = new Timestamp(fence.load());
        if (stored.equals(Timestamp.ZERO)) {
            Timestamp now = timestamps.now(regions.clientPatience());
            // The home of a commit that a node sent before its upgrade may still be working on it.
            stored = region.keys().to() == null ? now : Timestamp.ofMillis(now.millis() + 2 * commitMillis);
            fence.save(stored.value());
        }
        return stored;
    }

    void close() {
        closed = true;
    }

    /**
     * Adds to an attempt what its readers need. The home rejects an attempt that was placed for another range than its own.
     *
     * @param groups the mutations by region
     * @param home the one of them that the caller prefers
     */
    Placed place(WriteSet writes, List<Regions.Group<Mutation>> groups, Regions.Group<Mutation> home, Timestamp startTs,
            Patience patience) {
        ChangeFormat known = format;
        Annotation annotation = writes.annotation();
        KeyRange keys = keysOf(home);
        if (known == null || annotation == null || keys.equals(KeyRange.ALL)) {
            return new Placed(writes, home);
        }
        Audience audience = known.audience(annotation.bytes());
        List<byte[]> foreign = audience.parts().stream().filter(prefix -> !intersects(keys, prefix)).toList();
        boolean hasWhole = audience.whole().stream().allMatch(prefix -> intersects(keys, prefix))
                && audience.broadcast().stream().map(KeyRanges::ofPrefix)
                        .allMatch(range -> keys.intersect(range).equals(range));
        if (hasWhole && foreign.isEmpty()) {
            return new Placed(writes, home);
        }
        if (!hasWhole || since.equals(Timestamp.MAX) || annotation.bytes().length > MAX_COPIED_BYTES
                || !(audience.mayInvolveOthers() || areInvolved(foreign, groups, startTs))) {
            return inRoot(writes, startTs, patience);
        }
        List<byte[]> parts = known.parts(annotation.bytes(), foreign);
        List<Mutation> copies = new ArrayList<>(parts.size());
        for (int i = 0; i < parts.size(); i++) {
            copies.add(new Mutation.Put(ChangeCopy.key(foreign.get(i), startTs), parts.get(i), ChangeCopy.TTL_MILLIS));
        }
        return new Placed(with(writes, copies, writes.topics()), home);
    }

    private Placed inRoot(WriteSet writes, Timestamp startTs, Patience patience) {
        List<Long> announced = new ArrayList<>(writes.topics().announced());
        announced.add(ROOT_TOPIC);
        // No other transaction uses this key, which the root stores.
        WriteSet all = with(writes, List.of(new Mutation.Check(DecisionKey.ABORT.of(startTs))),
                new Topics(announced, writes.topics().required(), writes.topics().footprint()));
        return new Placed(all, regions.group(all.mutations(), Mutation::key, patience).getFirst());
    }

    private static WriteSet with(WriteSet writes, List<Mutation> more, Topics topics) {
        List<Mutation> all = new ArrayList<>(writes.mutations());
        all.addAll(more);
        all.sort(Comparator.comparing(Mutation::key, Bytes.ORDER));
        return new WriteSet(writes.readTs(), all, writes.annotation(), topics);
    }

    private static boolean areInvolved(List<byte[]> prefixes, List<Regions.Group<Mutation>> groups, Timestamp startTs) {
        List<KeyRange> involved = groups.stream().map(ChangePlacement::keysOf).toList();
        return prefixes.stream().map(prefix -> ChangeCopy.key(prefix, startTs))
                .allMatch(key -> involved.stream().anyMatch(range -> range.contains(key)));
    }

    private static KeyRange keysOf(Regions.Group<Mutation> group) {
        return VersionedKey.userRange(group.route().region().range());
    }

    private static boolean intersects(KeyRange keys, byte[] prefix) {
        return keys.contains(prefix) || Bytes.startsWith(keys.from(), prefix);
    }
}
