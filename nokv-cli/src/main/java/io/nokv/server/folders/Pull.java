package io.nokv.server.folders;

import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Stat;
import io.nokv.load.posix.SharedSyncs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One pull. It applies the differences between the folder's base and a version of the dataset, and keeps the folder's own changes. */
public final class Pull {
    /** The treatment of local changes. */
    public enum Policy {
        /** A path that both sides have changed prevents the pull. */
        FAIL,
        /** Such a path keeps its local state. */
        LOCAL_WINS,
        /** Such a path gets its stored state. */
        STORED_WINS,
        /** Every path gets its stored state. */
        MIRROR
    }

    private final LocalTree folder;
    private final Dataset dataset;
    private final FolderState state;
    private final Policy policy;
    private final Transfers transfers;
    /** The paths that get their stored state. */
    private final NavigableSet<String> taken = new TreeSet<>();
    private final SortedSet<String> conflicts = new TreeSet<>();

    public Pull(LocalTree folder, Dataset dataset, FolderState state, Policy policy, Transfers transfers) {
        this.folder = folder;
        this.dataset = dataset;
        this.state = state;
        this.policy = policy;
        this.transfers = transfers;
    }

    /** Creates a missing folder, with no wider permissions than its stored directory has. */
    public static void createFolder(Path folder, Dataset dataset, long directory, long version) throws IOException {
        if (Files.notExists(folder)) {
            Stat top = dataset.namespace().stat(dataset.mount(), EntryPath.ofInode(directory), Set.of(Stat.Part.XATTRS),
                    version);
            Files.createDirectories(folder.toAbsolutePath().getParent());
            Files.createDirectories(folder, FolderWriter
                    .permissions(StoredTree.hasAcl(top.xattrs()) ? 0700 : top.entry().attributes().mode() | 0700));
        }
    }

    /** Pulls a version, at which the dataset has the inode {@code directory}. */
    public Report run(long directory, long version, boolean isDryRun) throws IOException {
        transfers.listener.phase("listing " + dataset.path(), 0);
        StoredTree stored = StoredTree.list(dataset.contents(), directory, version);
        stored.findAcls(transfers.listener);
        state.recover(dataset, folder, transfers);
        if (policy != Policy.MIRROR) {
            state.requireMounted(folder);
        }
        stored.exclude(folder.skipped);
        stored.skipped.forEach(path -> transfers.listener.notice("skipping the stored entry " + path));
        folder.hash(state.digests,
                (path, item) -> item.hasSizeOf(stored.items.get(path)) || item.hasSizeOf(state.base.get(path)),
                transfers);
        stored.hash(state.digests,
                (path, item) -> item.hasSizeOf(folder.items.get(path)) || item.hasSizeOf(state.base.get(path)),
                transfers);
        SortedMap<String, Report.Kind> differences = Report.between(folder.items, stored.items);
        decide(new TreeSet<>(differences.keySet()), stored);
        long kept = (long) differences.size() - taken.size();
        differences.keySet().retainAll(taken);

        Map<String, String> localByDigest = new HashMap<>();
        folder.items.forEach((path, item) -> {
            if (item.isFile() && !item.lacksDigest()) {
                localByDigest.put(item.digest(), path);
            }
        });
        List<String> files = taken.stream().filter(path -> stored.items.containsKey(path) && stored.item(path).isFile())
                .toList();
        Collection<String> downloaded = isDryRun || !conflicts.isEmpty()
                ? files.stream().filter(path -> !localByDigest.containsKey(stored.item(path).digest())).toList()
                : write(stored, files, localByDigest);
        return new Report(version, differences, conflicts, downloaded.size(),
                downloaded.stream().mapToLong(path -> stored.item(path).size()).sum(), kept);
    }

    /** Returns the files that were downloaded. */
    private Collection<String> write(StoredTree stored, List<String> files, Map<String, String> localByDigest)
            throws IOException {
        try (SharedSyncs syncs = transfers.syncs.apply(files.size())) {
            return write(stored, files, localByDigest, new FolderWriter(folder, stored, transfers, syncs));
        }
    }

    private Collection<String> write(StoredTree stored, List<String> files, Map<String, String> localByDigest,
            FolderWriter writer) throws IOException {
        NameCollisions.check(Stream.of(Stream.of(FolderState.DIRECTORY), folder.skipped.stream(),
                Stream.concat(folder.items.keySet().stream(), taken.stream())
                        .filter(path -> result(path, stored) != null))
                .flatMap(paths -> paths), NameCollisions.in(writer.downloads));
        Queue<String> downloaded = new ConcurrentLinkedQueue<>();
        transfers.forEach("downloading", stored, files, path -> {
            if (writer.fetch(path, localByDigest.get(stored.item(path).digest()))) {
                downloaded.add(path);
            }
        });
        // The base also needs the digests of the stored files that have lost a conflict.
        stored.hash(state.digests, (_, _) -> true, transfers);
        state.intendPull(stored.items);
        state.save(folder, stored);
        writer.apply(taken);
        state.setBase(stored.items);
        state.save(folder, stored);
        return downloaded;
    }

    private @Nullable Item result(String path, StoredTree stored) {
        return (taken.contains(path) ? stored : folder).items.get(path);
    }

    private void decide(NavigableSet<String> differing, StoredTree stored) throws IOException {
        for (String path : differing) {
            Item base = state.base.get(path);
            if (policy == Policy.MIRROR || Item.areSame(folder.items.get(path), base)) {
                taken.add(path);
            } else if (!Item.areSame(stored.items.get(path), base)) {
                resolve(path);
            }
        }
        // One side may have removed or replaced a directory in which the other side has added an entry.
        for (String path : differing.descendingSet()) {
            String parent = RelativePaths.parent(path);
            if (parent.isEmpty() || result(path, stored) == null || Item.isDirectory(result(parent, stored))) {
                continue;
            }
            if (result(parent, stored) == null) {
                take(parent, taken.contains(path));
            } else {
                resolve(parent);
                if (!Item.isDirectory(result(parent, stored))) {
                    RelativePaths.below((taken.contains(parent) ? folder : stored).items, parent).keySet()
                            .forEach(below -> take(below, taken.contains(parent)));
                }
            }
        }
        for (String directory : folder.directoriesOfSkipped()) {
            if (taken.remove(directory) && stored.items.containsKey(directory)) {
                throw new IOException("cannot replace the directory " + directory
                        + ", which has special files or NoKV's own data; move it away");
            }
        }
    }

    private void resolve(String path) {
        take(path, policy == Policy.STORED_WINS);
        if (policy == Policy.FAIL) {
            conflicts.add(path);
        }
    }

    private void take(String path, boolean isTaken) {
        if (isTaken) {
            taken.add(path);
        } else {
            taken.remove(path);
        }
    }
}
