package io.nokv.raft.store;

import io.nokv.base.port.Net;
import io.nokv.base.port.Promise;
import io.nokv.lsm.Engine;
import io.nokv.raft.region.RegionDescriptor;
import io.nokv.raft.region.RegionHeader;
import io.nokv.raft.region.RegionRefusal;
import io.nokv.raft.store.host.HostedStoreFactory;
import java.util.List;

/**
 * The replicas that one store hosts: up to thousands of regions over one engine, one log and one network identity.
 * Thread-safe. No method waits, except {@code open} and {@link #close}; what takes time is a promise, and a promise fails
 * only for a caller's mistake (INVALID_ARGUMENT) or a broken store. Refusals are values.
 */
public interface RaftStore extends AutoCloseable {
    /** The size limit of a command. It leaves room for the headers of the message that replicates the command. */
    int MAX_COMMAND_BYTES = Net.MAX_MESSAGE_BYTES - 256;

    /**
     * Brings back what the engine holds and begins to take part. Waits for that. The regions are back when this returns; what did
     * not come back is in {@link #execution()}. CORRUPTION when the log is not whole.
     */
    static RaftStore open(RaftStoreSetup setup) {
        return HostedStoreFactory.open(setup);
    }

    /** The regions of which {@code engine}, which no store has open, holds a replica, as far as they are applied there. */
    static List<RegionDescriptor> regionsIn(Engine engine) {
        return HostedStoreFactory.regionsIn(engine);
    }

    /** Who this is, to other stores and in descriptors. */
    long storeId();

    /**
     * Makes the first replica of a region on this store: every store that {@code region} names a voter on is to be told the same,
     * before or after it has heard of the region from others. Settled when it is durable. Telling it again changes nothing.
     *
     * @param region of epoch 1/1, with voters only
     */
    Promise<Void> bootstrap(RegionDescriptor region);

    /** Null when a request with {@code header} may be asked here now; else why not. A look at memory. */
    RegionRefusal admit(RegionHeader header);

    /**
     * Has {@code command} carried out by all replicas of the region, once, in the order of its log. It is handed to the
     * {@link Applier} as it is; nobody may change it any more.
     *
     * @param command at most {@link #MAX_COMMAND_BYTES}
     */
    Promise<ProposalOutcome> propose(RegionHeader header, byte[] command);

    /**
     * Asks whether the engine of this store may be read for the region. Everything acknowledged before this call is seen then. Refused as well when
     * the region has changed its range while the read waited.
     */
    Promise<ReadOutcome> read(RegionHeader header, ReadMode mode);

    /**
     * Settled with true when the engine of this store has what the log of the region says up to {@code index}, whoever leads it; with false when the
     * region is not here or leaves, as in a merge. Neither may ever be: whoever waits no longer settles it with false.
     */
    Promise<Boolean> awaitApplied(long regionId, long index);

    /** Has the others hear at once how far the log of a region that this store leads is committed; else they do with the next entries or tick. */
    void tellCommit(long regionId);

    /** Returns the progress of the log syncs and of the apply thread. Does not wait. */
    StoreProgress progress();

    /** Returns how many bytes of uncommitted proposals a leader accepts. It accepts one proposal of any size. */
    long maxUncommittedBytes();

    /** Returns whether the disk has space for more data, without the engine's reserve. Does not block. */
    boolean hasSpace();

    /** Returns whether the store appends the entries of other leaders. It does so until the engine's reserve is used up. Does not block. */
    boolean acceptsEntries();

    /** False when a leader here should propose nothing either: it had time to hand over. A look at memory. */
    boolean hasSpaceToLead();

    /**
     * Whether this store leads the region in {@code term} and has a lease: no other store can have begun to lead it yet. False says nothing;
     * a {@link #read} renews a lease that ran out. A look at memory.
     */
    boolean hasLease(long regionId, long term);

    /**
     * Returns the time of the boot clock until which {@link #hasLease} holds, unless the {@link #revision} changes. It is not in the future if there is
     * no lease.
     */
    long leaseEndsNanos(long regionId, long term);

    /**
     * Returns a number that changes when a replica is added or removed, or changes its descriptor, state, term or leader, or gives up its lease. Read it
     * first, and cache what is derived from {@link #regions} while it stays the same.
     */
    long revision();

    /**
     * Whether this store leads the region in {@code term}, as far as it knows: true after a {@link #read} was permitted, no other term began
     * before that. A look at memory.
     */
    boolean leads(long regionId, long term);

    /**
     * Cuts a region at {@code keys}: it keeps what lies below the first of them, new regions get the rest. They live on the
     * same stores and have voted when the promise is settled, or are about to.
     *
     * @param keys ascending, within the range and after its beginning, at most 64
     */
    Promise<TopologyOutcome> split(RegionHeader header, List<byte[]> keys);

    /**
     * Has the neighbour {@code target} take over the range of a region, which is gone then. Both must have their voters, and
     * nobody else, on the same stores. Until it is done or given up the region refuses everything.
     */
    Promise<TopologyOutcome> merge(RegionHeader source, long targetRegionId);

    /**
     * Changes who holds a region, one peer by a simple change, several through a joint membership, which ends by itself. A
     * voter comes as a learner first: promotion is refused while it lacks much of the log.
     */
    Promise<TopologyOutcome> changePeers(RegionHeader header, List<PeerChange> changes);

    /** Hands the leadership of a region to the voter on {@code toStoreId}. Done means that it has begun. */
    Promise<TopologyOutcome> transferLeader(RegionHeader header, long toStoreId);

    /**
     * Exports a region as an archive (see {@link io.nokv.raft.archive}), as of one moment after everything that was acknowledged before this
     * call. Asked of its leader; what goes on meanwhile is not held up.
     */
    Promise<ExportOutcome> exportRegion(RegionHeader header);

    /**
     * Begins to bring a region here from an archive: the range and the rows of it, at its index and term, under an epoch above
     * its own, with this store as its only member. Others get it by {@link #changePeers}. An archive comes to one store: two that were given
     * different ones would be replicas of one region with different rows. INVALID_ARGUMENT for ids that cannot be, OVERLOADED when
     * too much is under way.
     *
     * @param regionId unique in the cluster, never used before
     * @param peerId likewise, of the replica here
     */
    RegionImport importRegion(long regionId, long peerId);

    /** Null when nothing of the region is here. */
    RegionStatus status(long regionId);

    /**
     * For how long nothing was heard from another store that has a region in common with this one; -1 when nothing was since this one was
     * opened.
     */
    long silentNanos(long storeId);

    /** All regions here, by id. */
    List<RegionStatus> regions();

    /** Returns the regions here that contain {@code key}. During a split or a merge, there can be two, or one can be missing. */
    default List<RegionStatus> regionsAt(byte[] key) {
        return regions().stream().filter(status -> status.region() != null && status.region().range().contains(key))
                .toList();
    }

    /** What became of requests, topology changes and restarts. */
    ExecutionStatus execution();

    RaftStoreStats stats();

    /** Stops hosting: what is under way ends as unknown. Waits for what is being written. The engine stays open. */
    @Override
    void close();
}
