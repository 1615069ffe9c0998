package io.nokv.load.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.nokv.base.spill.TemporarySpace;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.api.TreePage;
import io.nokv.fsmeta.api.TreeRange;
import io.nokv.load.follow.Hints;
import io.nokv.load.follow.IsolatedWrites;
import io.nokv.load.follow.Mirror;
import io.nokv.load.input.InputException;
import io.nokv.load.list.ObjectKeys;
import io.nokv.load.list.PathList;
import io.nokv.load.posix.FileSystems;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.ScanRecord;
import io.nokv.load.tree.Tasks;
import io.nokv.load.tree.TreeEdits;
import io.nokv.load.tree.TreePaths;
import io.nokv.load.tree.TreeSource;
import io.nokv.load.tree.TreeWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Mirrors the objects below a prefix. An entry is deleted only after a request for its own key has found nothing, so a listing that fails or omits
 * objects deletes none. Keys are relative to the prefix, in the form of {@link BytePaths}; that of a directory ends with a slash.
 */
public final class BucketMirror implements Mirror, TreeSource {
    private static final int KEYS_PER_STEP = 1_000;
    /** Each check is a billed request. */
    private static final long CHECK_MILLIS = 10_000;
    private static final int MAX_REFRESHED_KEYS = 20_000;
    private static final int SORT_BYTES = 4 << 20;
    /** The memo of a source that has had a complete comparison. */
    private static final String COMPARED = "compared";

    /** The stored keys from {@code from} up to {@code to}, which is empty for the end, and the keys that the bucket has there. */
    private record Range(String from, String to, Set<String> listed) {}

    private final ObjectEntries objects;
    private final Context context;
    private final TemporarySpace scratch;
    private final LoadOptions options;
    private final TreeEdits edits;
    private final LoadCounters counters = new LoadCounters();

    private String memo;
    private boolean isComparing;
    /** The last key that the comparison has listed. */
    private String listedUpTo = "";
    /** The listing of the keys after that one. It is null after a failure, and is then started again. */
    private @Nullable ParallelListing listing;
    /** The later keys that events have refreshed. The listing runs ahead, so it may have an older state of them. */
    private final NavigableSet<String> refreshed = new TreeSet<>();
    /** The part of the last page whose stored keys are still to be checked. */
    private @Nullable Range unchecked;
    /** The directories that may have become empty. They outlast a failure, because their files are then gone already. */
    private final Set<String> emptied = new HashSet<>();
    private volatile boolean isSparse = true;
    private long repaired;
    private long listedObjects;
    private long rejectedKeys;
    /** The noncurrent bytes up to {@link #listedUpTo}, and those before the start of the current listing. */
    private long noncurrentBytes;
    private long earlierNoncurrentBytes;

    public BucketMirror(ObjectEntries objects, Context context, TemporarySpace scratch) {
        this.objects = objects;
        this.context = context;
        this.scratch = scratch;
        this.options = context.options().withoutDelete();
        this.edits = new TreeEdits(context.namespace(), context.target(), options, this, counters);
        this.memo = context.memo();
        edits.scan().kept().setImported(ObjectEntries.ATTRIBUTES);
    }

    /** A service that is down sends no events, which looks the same as a bucket without changes. */
    @Override
    public void checkSource() {
        objects.s3().hasObjects(objects.source());
    }

    @Override
    public long checkIntervalMillis() {
        return CHECK_MILLIS;
    }

    @Override
    public void apply(Hints.Batch batch) {
        if (listing != null) {
            batch.paths().keySet().stream().filter(key -> key.compareTo(listedUpTo) > 0).forEach(refreshed::add);
            if (refreshed.size() > MAX_REFRESHED_KEYS) {
                closeListing();
            }
        }
        batch.paths().keySet().stream().sorted().gather(Gatherers.windowFixed(KEYS_PER_STEP))
                .forEach(keys -> refresh(keys, batch.principals()));
        Map<String, Entry> moved = edits.find(batch.moves().stream().map(Hints.Move::to).toList());
        Map<String, Boolean> others = new HashMap<>(batch.paths());
        for (Hints.Move move : batch.moves()) {
            Entry target = moved.get(move.to());
            if (target != null && !target.attributes().isDirectory()) {
                others.remove(move.from());
                others.remove(move.to());
            }
        }
        // Only a comparison finds the keys below a prefix.
        if (others.containsValue(true)) {
            context.hints().lose();
        }
    }

    private void refresh(List<String> keys) {
        refresh(keys, Map.of());
    }

    /** Asks the bucket for each key, and writes or deletes its entry on behalf of the principal of its event. */
    private void refresh(List<String> keys, Map<Hints.Deed, String> principals) {
        List<Optional<BucketListing.Item>> found = Tasks.map(keys, ObjectEntries.REQUESTS,
                key -> Optional.ofNullable(objects.s3().find(address(key))));
        Set<String> absent = new HashSet<>();
        for (int i = 0; i < keys.size(); i++) {
            String key = keys.get(i);
            String path = key.endsWith("/") ? key.substring(0, key.length() - 1) : key;
            if (found.get(i).isEmpty()) {
                context.problems().forget(key);
            }
            if (found.get(i).isEmpty() && !path.isEmpty() && TreePaths.problem(BytePaths.bytes(path)) == null) {
                (key.endsWith("/") ? emptied : absent).add(path);
            }
        }
        Map<String, Entry> files = new HashMap<>(edits.find(absent));
        files.entrySet()
                .removeIf(file -> !absent.contains(file.getKey()) || file.getValue().attributes().isDirectory());
        files.keySet().forEach(path -> emptied.add(BytePaths.parent(path)));
        byPrincipal(files.keySet(), path -> principals.get(new Hints.Deed(path, true)),
                paths -> edits.remove(paths.stream().collect(Collectors.toMap(path -> path, files::get))));
        byPrincipal(found.stream().flatMap(Optional::stream).toList(),
                item -> principals.get(new Hints.Deed(BytePaths.of(objects.relativeKey(item)), false)), this::write);
        removeEmptied();
    }

    /** Applies the items of each principal separately, because a transaction has only one. */
    private static <T> void byPrincipal(Collection<T> items, Function<T, @Nullable String> principalOf,
            Consumer<List<T>> apply) {
        items.stream().collect(Collectors.groupingBy(item -> Objects.requireNonNullElse(principalOf.apply(item), "")))
                .forEach((principal, own) -> CallContext.current().withOnBehalfOf(principal).call(() -> {
                    apply.accept(own);
                    return own;
                }));
    }

    private S3Address address(String key) {
        return new S3Address(objects.source().bucket(),
                objects.source().key() + new String(BytePaths.bytes(key), UTF_8));
    }

    /** An implied directory exists only as long as the bucket has a key below it, or a folder marker. */
    private void removeEmptied() {
        emptied.remove("");
        while (!emptied.isEmpty()) {
            Map<String, Entry> stored = edits.find(emptied);
            List<String> empty = emptied.stream()
                    .filter(path -> edits.directory(stored, path) != 0 && edits.isEmpty(edits.directory(stored, path)))
                    .toList();
            Iterator<Boolean> hasObjects = Tasks
                    .map(empty, ObjectEntries.REQUESTS, path -> objects.s3().hasObjects(address(path + "/")))
                    .iterator();
            Map<String, Entry> gone = new HashMap<>();
            for (String path : empty) {
                if (!hasObjects.next()) {
                    gone.put(path, stored.get(path));
                }
            }
            List<String> removed = edits.removeImplied(gone);
            emptied.clear();
            removed.forEach(path -> emptied.add(BytePaths.parent(path)));
            emptied.remove("");
            // The directory may have displaced an object of the same name.
            write(Tasks.map(List.copyOf(gone.keySet()), ObjectEntries.REQUESTS,
                    path -> Optional.ofNullable(objects.s3().find(address(path)))).stream().flatMap(Optional::stream)
                    .toList());
        }
    }

    private void write(List<BucketListing.Item> items) {
        if (items.isEmpty()) {
            return;
        }
        Set<String> denied = ConcurrentHashMap.newKeySet();
        Iterator<PathEntry> entries = objects.of(items, (item, failure) -> {
            String key = BytePaths.of(objects.relativeKey(item));
            denied.add(key);
            context.problems().unread(key, false, String.valueOf(failure.getMessage()));
        }).iterator();
        List<PathEntry> sorted = new ArrayList<>();
        try (PathList list = new PathList(scratch, SORT_BYTES,
                rejection -> {
                    // Only the pages of a comparison are written densely.
                    rejectedKeys += isSparse ? 0 : 1;
                    context.problems().skipped(rejection.path().replaceFirst("^/", ""), rejection.cause());
                })) {
            items.forEach(item -> ObjectKeys.add(list, edits.mount(), objects.relativeKey(item), entries.next()));
            list.check();
            list.read(edits.mount(), entry -> {
                // An object whose details are denied keeps the stored ones.
                entry.listsXattrs = objects.hasDetails() && !denied.contains(BytePaths.of(entry.path));
                sorted.add(entry);
            });
        }
        new IsolatedWrites<PathEntry>(context.problems(), part -> {
            try (TreeWriter writer = new TreeWriter(context.namespace(), context.target(), options, this, counters)) {
                part.forEach(writer);
                writer.finish();
            }
        }, (entry, cause) -> context.problems().rejected(BytePaths.of(entry.path) + (entry.isDirectory() ? "/" : ""),
                cause)).write(sorted);
    }

    @Override
    public long startComparison(Scan scan, boolean followsLoss, long notBefore) {
        isComparing = true;
        listedUpTo = "";
        repaired = 0;
        listedObjects = 0;
        rejectedKeys = 0;
        noncurrentBytes = 0;
        return scan.start();
    }

    @Override
    public boolean work() {
        if (!isComparing) {
            return false;
        }
        long before = counters.changes();
        try {
            compareNextKeys();
        } finally {
            repaired += counters.changes() - before;
        }
        return true;
    }

    private void compareNextKeys() {
        if (unchecked == null) {
            unchecked = listNextPage();
        }
        Range range = unchecked;
        TreePage stored = edits.keys(new TreeRange(new byte[0], BytePaths.bytes(range.from), BytePaths.bytes(range.to),
                TreeRange.Directories.EMPTY));
        Map<String, Entry> unlisted = new HashMap<>();
        stored.items().forEach(item -> unlisted.put(BytePaths.of(item.key()), item.entry()));
        unlisted.keySet().removeAll(range.listed);
        // The protected entries would cost a request in each comparison.
        refresh(edits.deletable(unlisted).keySet().stream().sorted().toList());
        unchecked = stored.next() == null ? null : new Range(BytePaths.of(stored.next()), range.to, range.listed);
        if (unchecked == null && range.to.isEmpty()) {
            isComparing = false;
            memo = COMPARED;
        }
    }

    /** Writes the next objects. */
    private Range listNextPage() {
        try {
            if (listing == null) {
                earlierNoncurrentBytes = noncurrentBytes;
                listing = objects.list(listedUpTo.isEmpty() ? null : address(listedUpTo).key());
            }
            List<BucketListing.Item> page = listing.next();
            // The folder marker of the prefix itself has no key to continue from.
            while (page != null && keysOf(page).last().isEmpty()) {
                page = listing.next();
            }
            return writePage(page == null ? List.of() : page);
        } catch (RuntimeException e) {
            closeListing();
            throw e;
        }
    }

    private void closeListing() {
        if (listing != null) {
            listing.close();
            listing = null;
        }
        refreshed.clear();
    }

    /** Writes a page. An empty one ends the listing. */
    private Range writePage(List<BucketListing.Item> page) {
        SortedSet<String> listed = keysOf(page);
        if (listed.isEmpty() && listedUpTo.isEmpty() && memo.isEmpty() && !edits.isEmpty(context.target().inode())) {
            throw new InputException("nothing is deleted, because there is no object below " + objects.source()
                    + "; check the prefix");
        }
        if (!listed.isEmpty() && !listedUpTo.isEmpty() && listed.first().compareTo(listedUpTo) <= 0) {
            throw new InputException("cannot follow " + objects.source() + ": its listing is not in the order of keys");
        }
        isSparse = false;
        try {
            write(page.stream().filter(item -> !refreshed.contains(BytePaths.of(objects.relativeKey(item)))).toList());
        } finally {
            isSparse = true;
        }
        listedObjects += page.size();
        noncurrentBytes = ParallelListing.sum(earlierNoncurrentBytes, requireNonNull(listing).noncurrentBytes());
        String from = listedUpTo;
        listedUpTo = page.isEmpty() ? "" : listed.last();
        refreshed.headSet(listedUpTo, true).clear();
        if (page.isEmpty()) {
            closeListing();
        }
        listed.add(from);
        return new Range(from, listedUpTo, listed);
    }

    private SortedSet<String> keysOf(Collection<BucketListing.Item> items) {
        List<String> keys = new ArrayList<>();
        items.forEach(item -> keys.add(BytePaths.of(objects.relativeKey(item))));
        return new TreeSet<>(keys);
    }

    @Override
    public void conflict(PathEntry entry, String cause) {
        context.problems().skipped(NameEscapes.escape(entry.path), cause);
    }

    /** As in an import, the keys below a name win over an object of that name. */
    @Override
    public boolean replacesFilesByDirectories() {
        return true;
    }

    @Override
    public boolean isSparse() {
        return isSparse;
    }

    @Override
    public boolean isComparing(String root) {
        return isComparing;
    }

    @Override
    public boolean comparedEverything() {
        return true;
    }

    @Override
    public long pendingSince() {
        return Hints.NEVER;
    }

    @Override
    public void recordCoverage(ScanRecord scan) {
        scan.coverage().setOmitted(rejectedKeys, noncurrentBytes);
        scan.finish(listedObjects, FileSystems.Space.UNKNOWN, SourceHealth.AccessTimes.NOT_MAINTAINED);
    }

    @Override
    public long repairedEntries() {
        return repaired;
    }

    @Override
    public String memo() {
        return memo;
    }

    @Override
    public void close() {
        closeListing();
    }
}
