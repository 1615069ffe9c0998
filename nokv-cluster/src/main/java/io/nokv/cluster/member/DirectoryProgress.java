package io.nokv.cluster.member;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.base.error.NokvException;
import io.nokv.base.port.FairMutex;
import io.nokv.base.port.Ports;
import io.nokv.base.vfs.VfsIo;
import io.nokv.lsm.Engine;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The record of how far the data directories of a cluster have come, by which a node finds out that its own is an older copy. Such a node has forgotten votes
 * and acknowledged entries, and could elect a leader that lacks committed changes.
 *
 * <p>Invariant: each run of a node starts at or above every durable sequence number that its engine reported in an earlier run. For example, node 3 is copied
 * at 100, and its peers later see it at 180. Started from the copy, it has 100, receives the mark 180 of another run, and stops. The peers keep that mark, so
 * the right directory can still start. Thread-safe.
 */
public final class DirectoryProgress {
    private static final System.Logger LOG = System.getLogger(DirectoryProgress.class.getName());
    private static final long SAVE_NANOS = 10_000_000_000L;
    private static final Pattern LINE = Pattern
            .compile("(\\S+) (\\S+) (-?\\d{1,18}) (\\d{1,18}) (\\d{1,18})(?: (\\d{1,18}))?");

    /**
     * The state of a data directory.
     *
     * @param run the time of the node's start, which only distinguishes its runs
     * @param start the engine's sequence number at that time
     * @param durable its durable sequence number
     * @param restoredNode the node as which a restore has written the directory, or 0; see {@link RestoreFile}
     */
    public record Mark(long run, long start, long durable, long restoredNode) {
        private Mark withRestoredNode(long node) {
            return new Mark(run, start, durable, node);
        }

        /** Returns the mark with the restore that the id of its directory shows in format 8. */
        private Mark completed(String directory) {
            return withRestoredNode(RestoreFile.restoredNode(directory, restoredNode));
        }

        /** Returns whether this run began with less than another one had stored. */
        boolean isBehind(Mark other) {
            return run != other.run && start < other.durable;
        }
    }

    private final Engine engine;
    private final Ports ports;
    private final String directory;
    private final Supplier<String> clusterId;
    private final long restoredNode;
    private final long run;
    private final long start;
    private final Map<String, Mark> seen = new ConcurrentHashMap<>();
    private final FairMutex saving;
    /** This and the next two fields are guarded by {@link #saving}. */
    private Map<String, Mark> saved;
    private boolean lacksRestoreFile;
    private long savedNanos;

    /** Reads the stored marks. Those of another cluster id are void, because a recovery replaces the engines. */
    DirectoryProgress(NodeIdentity identity, Supplier<String> clusterId, Engine engine, Ports ports) {
        this.engine = engine;
        this.ports = ports;
        this.directory = identity.directory();
        this.clusterId = clusterId;
        long recorded = RestoreFile.read(ports.vfs(), directory);
        this.restoredNode = RestoreFile.restoredNode(directory, recorded);
        this.lacksRestoreFile = recorded != restoredNode;
        this.run = ports.clock().wallMillis();
        this.start = engine.visibleSequence();
        this.saving = new FairMutex(ports.scheduler());
        if (ports.vfs().exists(NodeFiles.PEERS)) {
            String own = clusterId.get();
            new String(VfsIo.readAll(ports.vfs(), NodeFiles.PEERS), UTF_8).lines().map(LINE::matcher)
                    .filter(line -> line.matches() && line.group(1).equals(own))
                    .forEach(line -> seen.put(line.group(2), new Mark(Long.parseLong(line.group(3)),
                            Long.parseLong(line.group(4)), Long.parseLong(line.group(5)),
                            line.group(6) == null ? 0 : Long.parseLong(line.group(6)))));
        }
        this.saved = Map.copyOf(seen);
        seen.replaceAll((id, mark) -> mark.completed(id));
        this.savedNanos = ports.clock().monotonicNanos();
    }

    private Mark own() {
        return new Mark(run, start, engine.durableSequence(), restoredNode);
    }

    /** Returns the marks of this node and of its peers. Does not wait. */
    public Map<String, Mark> marks() {
        Map<String, Mark> all = new TreeMap<>(seen);
        all.put(directory, own());
        return all;
    }

    /** Records the mark of a member. */
    void observe(NodeStatus peer) {
        Mark reported = peer.progress().get(peer.directoryId());
        if (reported != null && !isOfAnotherRestore(peer)) {
            seen.merge(peer.directoryId(), reported.completed(peer.directoryId()),
                    (known, next) -> next.isBehind(known) || next.durable < known.durable ? known : next);
        }
    }

    /** Returns whether this node or a member knows another restore of the other. Both have the same cluster id, but not the same Raft logs. */
    boolean isOfAnotherRestore(NodeStatus peer) {
        Mark reported = peer.progress().get(peer.directoryId());
        long ofPeer = RestoreFile.restoredNode(peer.directoryId(), reported == null ? 0 : reported.restoredNode);
        return peer.clusterId().equals(clusterId.get()) && (hasOtherRestore(seen, peer.directoryId(), ofPeer)
                || hasOtherRestore(peer.progress(), directory, restoredNode));
    }

    /** Returns whether a directory other than {@code id} was restored as {@code node} too. */
    private static boolean hasOtherRestore(Map<String, Mark> marks, String id, long node) {
        return node != 0 && marks.entrySet().stream().anyMatch(
                other -> !other.getKey().equals(id) && other.getValue().completed(other.getKey()).restoredNode == node);
    }

    /** Returns whether this node has seen a later state of a member's directory. */
    boolean isOutdated(NodeStatus peer) {
        Mark reported = peer.progress().get(peer.directoryId());
        Mark known = seen.get(peer.directoryId());
        return reported != null && known != null && peer.clusterId().equals(clusterId.get())
                && reported.isBehind(known);
    }

    /** Returns whether a member has seen a later state of this node's directory. */
    boolean isOutdatedFor(NodeStatus peer) {
        Mark known = peer.progress().get(directory);
        return known != null && own().isBehind(known);
    }

    /**
     * Stores changed marks, at most every few seconds unless the node is closing or has met a restored peer. A failure
     * only loses marks. It also records the restores that only the ids of format 8 have shown.
     */
    void save(boolean isClosing) {
        saving.acquire();
        try {
            if (lacksRestoreFile) {
                RestoreFile.write(ports.vfs(), directory, restoredNode);
                lacksRestoreFile = false;
            }
            long now = ports.clock().monotonicNanos();
            boolean isUrgent = isClosing || seen.entrySet().stream()
                    .anyMatch(peer -> peer.getValue().restoredNode != 0 && !saved.containsKey(peer.getKey()));
            Map<String, Mark> marks = new TreeMap<>(seen);
            if ((isUrgent || now - savedNanos >= SAVE_NANOS) && !saved.equals(marks)) {
                savedNanos = now;
                StringBuilder text = new StringBuilder();
                marks.forEach((id, mark) -> text.append(clusterId.get() + " " + id + " " + mark.run + " " + mark.start
                        + " " + mark.durable + (mark.restoredNode == 0 ? "" : " " + mark.restoredNode) + "\n"));
                VfsIo.replace(ports.vfs(), "", NodeFiles.PEERS, text.toString().getBytes(UTF_8));
                saved = marks;
            }
        } catch (NokvException e) {
            LOG.log(System.Logger.Level.DEBUG, "cannot store the progress of the other nodes", e);
        } finally {
            saving.release();
        }
    }
}
