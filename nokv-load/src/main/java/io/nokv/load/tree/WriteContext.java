package io.nokv.load.tree;

import io.nokv.fsmeta.acl.PosixAcl;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.DirPage;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Uploads;
import io.nokv.fsmeta.api.Xattr;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state that all threads of one {@link TreeWriter} share.
 *
 * @param nowNs the value of times that an entry does not give
 * @param onBehalfOf that of the creating thread's {@link CallContext}, for the other threads
 */
record WriteContext(Namespace namespace, String mount, LoadOptions options, TreeSource source, LoadCounters counters,
        ScanRecord scan, SharedInodes shared, long nowNs, String onBehalfOf) {
    private static final int PAGE = 1_000;
    /** The client sends concurrent calls in one message. */
    private static final int CONCURRENT_LOOKUPS = 64;
    /** From this many names of one directory on, a scan costs less than a lookup for each. */
    private static final int MIN_SCANNED_NAMES = 8;

    WriteContext(Namespace namespace, String mount, LoadOptions options, TreeSource source, LoadCounters counters,
            ScanRecord scan) {
        this(namespace, mount, options, source, counters, scan, new SharedInodes(source.comparesCtime()),
                Instant.EPOCH.until(Instant.now(), ChronoUnit.NANOS), CallContext.current().onBehalfOf());
    }

    /** Creates a planner for one thread. Each of its batches is a transaction. */
    EntryPlanner newPlanner() {
        return new EntryPlanner(mount, source, scan, new StepBatch(options.batch(), source, steps -> {
            source.beforeCommit();
            return transact(steps);
        }), nowNs);
    }

    /** Commits steps, and retries after temporary errors. Returns no results in a dry run. */
    List<MutationResult> transact(List<? extends Operation> steps) {
        if (options.dryRun()) {
            return List.of();
        }
        List<? extends Operation> guarded = scan.guard.guard(this, steps);
        scan.beforeCommit();
        if (options.adoptBlobs()) {
            adoptBlobs(steps);
        }
        CallContext context = options.token() == 0
                ? CallContext.current()
                : CallContext.current().withEra(options.token());
        List<MutationResult> results = (onBehalfOf.isEmpty() ? context : context.withOnBehalfOf(onBehalfOf))
                .call(() -> TreeWriter.RETRIES.call(namespace, target -> target.transact(guarded, null)));
        counters.transactions.increment();
        return results;
    }

    private void adoptBlobs(List<? extends Operation> steps) {
        steps.stream().flatMap(
                step -> step instanceof Mutation.WriteContent write ? write.change().added().stream() : Stream.empty())
                .map(Extent::blob).distinct().gather(Gatherers.windowFixed(Uploads.MAX_BLOBS))
                .forEach(blobs -> TreeWriter.RETRIES.call(namespace,
                        target -> target.contents().adoptBlobs(mount, blobs, Uploads.MAX_LEASE_MILLIS)));
    }

    /** Returns whether the stored extended attributes are needed. Removing an ACL changes the ctime, but a follower's rename may have stored that. */
    boolean comparesXattrs(PathEntry entry, Attributes stored) {
        if (entry.hasOnlyAcl && (source.isSparse() || entry.get(EntryField.CTIME, 0) != stored.ctimeNs())) {
            return true;
        }
        return !entry.xattrs.isEmpty() || entry.hasAllXattrs || entry.listsXattrs || !source.managedXattrs().isEmpty();
    }

    /** Returns whether the entry has another ctime, and the source counts that as a difference. */
    boolean hasOtherCtime(PathEntry entry, Attributes stored) {
        return source.comparesCtime()
                && source.isOtherCtime(entry.get(EntryField.CTIME, stored.ctimeNs()), stored.ctimeNs());
    }

    /**
     * Returns whether an entry is known to be another file of the source than the stored one. Some file systems number their files anew at each
     * mount. There, and without birth times, a file that is otherwise unchanged is the same.
     */
    boolean isOtherFile(PathEntry entry, Attributes stored) {
        return entry.hasOtherIdentityThan(stored) && (entry.get(EntryField.CTIME, stored.ctimeNs()) != stored.ctimeNs()
                || EntryPlanner.differs(entry, stored) || (stored.facts().birthNs() != 0
                        && entry.get(EntryField.SOURCE_BIRTH, 0) != 0 && source.hasStableInodes(entry)));
    }

    /** Calls {@link TreeSource#displaces} if the stored attributes include labels, which stay at the path. */
    void displace(byte[] path, Entry stored, List<Xattr> xattrs, Displacement how, long heir) {
        List<Xattr> labels = source.keepsLabels() ? ImportedXattrs.labels(xattrs) : List.of();
        if (!labels.isEmpty()) {
            source.displaces(BytePaths.of(path), stored, labels, how, heir);
        }
    }

    /** Keeps the labels of an entry that must make room for another, and calls {@link TreeSource#displaces} if it applies. */
    void vacate(byte[] path, Entry stored) {
        scan.kept().remove(BytePaths.of(path), stored);
        scan.guard.expectReplacement(this, stored);
        if (!source.keepsLabels()) {
            return;
        }
        List<Xattr> labels = ImportedXattrs
                .labels(readXattrs(List.of(stored.inode())).getOrDefault(stored.inode(), List.of()));
        if (!labels.isEmpty() || stored.attributes().isDirectory()) {
            source.displaces(BytePaths.of(path), stored, labels, Displacement.DELETED, 0);
        }
    }

    /** Returns whether a protected entry has the path of an entry of the source, and reports that entry as skipped. */
    boolean isBlocked(PathEntry entry, Entry stored) {
        boolean isProtected = new ProtectedEntries(this).includes(stored);
        if (isProtected) {
            source.blocked(entry, ProtectedEntries.blocked(entry));
        }
        return isProtected;
    }

    /** Returns whether the stored entries of a directory are compared with those of the source, to delete the absent ones. */
    boolean isListed(Directory directory) {
        return directory.isPruned(options);
    }

    /** Returns a page of a directory, or null if another client has removed it. */
    @Nullable
    DirPage readIfPresent(long directory, @Nullable FileName after) {
        try {
            return namespace.readDirPlus(mount, directory, after, PAGE, 0);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }

    /** Passes the entries below a directory to {@code visitor} in batches, until it returns false. Returns whether it has passed them all. */
    boolean walk(long top, Predicate<List<Entry>> visitor) {
        Deque<Long> pending = new ArrayDeque<>(List.of(top));
        List<Entry> batch = new ArrayList<>();
        while (!pending.isEmpty()) {
            List<Long> found = new ArrayList<>();
            for (DirPage first : namespace.batchReadDir(mount, pending.stream().limit(PAGE).toList(), PAGE, 0)) {
                long directory = pending.pop();
                for (DirPage page = first; page != null; page = page.next() == null
                        ? null
                        : readIfPresent(directory, page.next())) {
                    page.entries().stream().filter(entry -> entry.attributes().isDirectory())
                            .forEach(entry -> found.add(entry.inode()));
                    batch.addAll(page.entries());
                    if (batch.size() >= PAGE) {
                        if (!visitor.test(batch)) {
                            return false;
                        }
                        batch = new ArrayList<>();
                    }
                }
            }
            found.forEach(pending::push);
        }
        return batch.isEmpty() || visitor.test(batch);
    }

    /** Returns whether a stored directory that has left its path must stay until the search for it has ended. */
    boolean defers(byte[] path, Entry stored) {
        return !source.defer(Map.of(BytePaths.of(path), stored), true).isEmpty();
    }

    /** Returns the stored attributes that a path keeps when it gets another inode. An ACL is left out, because it would change the mode. */
    List<Xattr> labelsOfPath(PathEntry entry, List<Xattr> stored) {
        return ImportedXattrs.labels(stored).stream()
                .filter(label -> !label.name().equals(PosixAcl.ACCESS) && !source.managedXattrs().contains(label.name())
                        && entry.xattrs.stream().noneMatch(own -> own.name().equals(label.name())))
                .toList();
    }

    /** Returns the stored extended attributes by inode. */
    Map<Long, List<Xattr>> readXattrs(List<Long> inodes) {
        Map<Long, List<Xattr>> xattrs = new HashMap<>();
        for (int done = 0; done < inodes.size();) {
            // A response may cover only the first inodes.
            for (List<Xattr> found : namespace.batchListXattrs(mount,
                    inodes.subList(done, Math.min(inodes.size(), done + Namespace.MAX_PAGE)), 0)) {
                xattrs.put(inodes.get(done++), found);
            }
        }
        return xattrs;
    }

    /** Returns the stored entry for each name of a directory, or null for a name that it does not have. */
    List<@Nullable Entry> lookUp(Directory directory, List<FileName> names) {
        Map<FileName, Entry> listing = directory.listing;
        if (directory.empty) {
            return Collections.nCopies(names.size(), null);
        }
        if (listing != null) {
            return names.stream().<@Nullable Entry>map(listing::get).toList();
        }
        return source.isSparse() || directory.isUnchanged || names.size() < MIN_SCANNED_NAMES
                ? lookUp(directory.inode, names)
                : scan(directory.inode, names);
    }

    /** Reads one page of the directory from the first name on, and looks up only the names that the page does not cover. */
    private List<@Nullable Entry> scan(long directory, List<FileName> names) {
        FileName first = names.getFirst();
        DirPage page;
        try {
            page = namespace.readDirPlus(mount, directory, first, Math.min(names.size(), Namespace.MAX_PAGE), 0);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.PERMISSION_DENIED) {
                throw e;
            }
            // Lookups need only the permission to search a directory.
            return lookUp(directory, names);
        }
        List<Entry> listed = page.entries();
        FileName last = page.next();
        List<@Nullable Entry> found = new ArrayList<>(names.size());
        List<Integer> uncovered = new ArrayList<>();
        int at = 0;
        FileName highest = first;
        for (FileName name : names) {
            // A name that is out of order is looked up too.
            boolean isCovered = name.compareTo(highest) > 0 && (last == null || name.compareTo(last) <= 0);
            int order = 1;
            while (isCovered && at < listed.size() && (order = listed.get(at).name().compareTo(name)) < 0) {
                at++;
            }
            if (isCovered) {
                highest = name;
            } else {
                uncovered.add(found.size());
            }
            found.add(order == 0 ? listed.get(at++) : null);
        }
        Iterator<Integer> next = uncovered.iterator();
        lookUp(directory, uncovered.stream().map(names::get).toList()).forEach(entry -> found.set(next.next(), entry));
        return found;
    }

    List<@Nullable Entry> lookUp(long directory, List<FileName> names) {
        List<@Nullable Entry> found = new ArrayList<>();
        for (int from = 0; from < names.size(); from += Namespace.MAX_PAGE) {
            found.addAll(namespace.batchLookup(mount, directory,
                    names.subList(from, Math.min(names.size(), from + Namespace.MAX_PAGE)), 0));
        }
        return found;
    }

    /** Looks up {@link BytePaths} and their ancestors below {@code top}, with one call per directory. Paths that do not exist are absent. */
    Map<String, Entry> findAll(long top, Collection<String> paths) {
        Map<Long, Map<String, Set<String>>> levels = new TreeMap<>();
        Set<String> seen = new HashSet<>();
        for (String wanted : paths) {
            long depth = wanted.chars().filter(c -> c == '/').count();
            for (String path = wanted; !path.isEmpty() && seen.add(path); path = BytePaths.parent(path)) {
                levels.computeIfAbsent(depth--, _ -> new HashMap<>())
                        .computeIfAbsent(BytePaths.parent(path), _ -> new TreeSet<>()).add(path);
            }
        }
        Map<String, Entry> found = new HashMap<>();
        for (Map<String, Set<String>> byParent : levels.values()) {
            Iterator<List<@Nullable Entry>> results = concurrently(List.copyOf(byParent.entrySet()), parent -> {
                Entry above = found.get(parent.getKey());
                long directory = parent.getKey().isEmpty()
                        ? top
                        : above != null && above.attributes().isDirectory() ? above.inode() : 0;
                List<FileName> names = parent.getValue().stream().map(BytePaths::name).toList();
                if (directory == 0) {
                    return List.<@Nullable Entry>of();
                }
                return names.size() < MIN_SCANNED_NAMES ? lookUp(directory, names) : scan(directory, names);
            }).iterator();
            for (Set<String> children : byParent.values()) {
                Iterator<String> names = children.iterator();
                for (Entry entry : results.next()) {
                    String path = names.next();
                    if (entry != null) {
                        found.put(path, entry);
                    }
                }
            }
        }
        return found;
    }

    /** Runs the lookups of many directories. Those of a sparse source run at once, because each finds only an entry or two. */
    <T, R> List<R> concurrently(List<T> directories, Function<T, R> lookup) {
        return concurrently(false, directories, lookup);
    }

    /** @param areSparse whether these lookups find few entries, whatever the source is */
    <T, R> List<R> concurrently(boolean areSparse, List<T> directories, Function<T, R> lookup) {
        return source.isSparse() || (areSparse && !(namespace instanceof LocalNamespace))
                ? Tasks.map(directories, CONCURRENT_LOOKUPS, lookup)
                : directories.stream().map(lookup).toList();
    }
}
