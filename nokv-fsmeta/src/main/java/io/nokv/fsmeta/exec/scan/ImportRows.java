package io.nokv.fsmeta.exec.scan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanExclusions;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.exec.mount.OwnedInventory;
import io.nokv.fsmeta.exec.mount.SourceTable;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.record.ImportRecord;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.SourceRecord;
import io.nokv.fsmeta.txn.Txn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The recorded sources, as a scan into the directory {@code top} sees them. A scan continues the source with its address and host, or with
 * its top directory. Otherwise a scan that deletes continues the only source of the directory,
 * as after a move or with a dated path. So only a merge adds a second one. An import of a subdirectory continues the source that encloses it.
 */
record ImportRows(NamespaceReads reads, long top) {
    private static final String FILE = "file://";
    private static final Comparator<ImportRecord> LATEST_FIRST = Comparator
            .comparingLong((ImportRecord row) -> row.source().startedAtMillis())
            .thenComparingLong(row -> row.source().number()).reversed();

    /** The address of a scan, with the host of a file tree split off. */
    private record Origin(String address, String host) {
        static Origin of(ScanStep.Begin begin) {
            String url = begin.address();
            int path = begin.kind() != Import.Kind.LOAD && url.startsWith(FILE) ? url.indexOf('/', FILE.length()) : -1;
            return path < 0
                    ? new Origin(url, "")
                    : new Origin(FILE + url.substring(path), url.substring(FILE.length(), path));
        }
    }

    private static List<ImportRecord> rows(NamespaceReads reads) {
        List<ImportRecord> rows = new ArrayList<>();
        PrefixScan.forEach(reads.view, ImportRecord.prefix(reads.mount),
                (key, value) -> rows.add(NamespaceReads.decoded(key, value, ImportRecord::decode)));
        return rows;
    }

    /** Returns the targets of the recorded sources. */
    static List<Long> directories(NamespaceReads reads) {
        return rows(reads).stream().map(row -> row.source().directory()).toList();
    }

    private static void prefetch(NamespaceReads reads, List<ImportRecord> rows) {
        rows.stream().gather(Gatherers.windowFixed(RowPrefetch.batchSize(reads))).forEach(some -> {
            RowPrefetch prefetch = new RowPrefetch(reads).ancestors(true);
            some.forEach(row -> prefetch.inode(row.source().directory()));
            prefetch.run();
        });
    }

    private static List<Object> place(ImportRecord row) {
        return List.of(row.source().directory(), row.source().address());
    }

    /**
     * Returns the sources whose directories are in the tree. A follower of an earlier release has a row with the number 0. An address names its host only if
     * another source of the directory has the same path.
     */
    static List<Import> list(NamespaceReads reads) {
        Map<Long, SourceRecord> followers = SourceTable.rows(reads);
        List<ImportRecord> rows = rows(reads);
        prefetch(reads, rows);
        Map<List<Object>, Long> namesakes = rows.stream()
                .collect(Collectors.groupingBy(ImportRows::place, Collectors.counting()));
        // Among sources with one address, the follower belongs to the one that it has scanned last.
        rows.sort(Comparator.comparing((ImportRecord row) -> row.source().kind() != Import.Kind.FOLLOWER)
                .thenComparing(LATEST_FIRST));
        List<Import> all = new ArrayList<>();
        for (ImportRecord row : rows) {
            Import each = row.source();
            SourceRecord follower = followers.get(each.directory());
            boolean isFollowed = follower != null && follower.address.equals(each.address())
                    && followers.remove(each.directory(), follower);
            Import.Kind kind = isFollowed
                    ? Import.Kind.FOLLOWER
                    : each.kind() == Import.Kind.LOAD ? each.kind() : Import.Kind.IMPORT;
            String address = namesakes.getOrDefault(place(row), 0L) > 1 && !row.host().isEmpty()
                    ? FILE + row.host() + each.address().substring(FILE.length())
                    : each.address();
            all.add(new Import(each.number(), each.directory(), address, kind, each.startedAtMillis(),
                    each.coverage(), row.host()));
        }
        followers.forEach((directory, follower) -> {
            long unknown = Import.Coverage.UNKNOWN;
            all.add(new Import(0, directory, follower.address, Import.Kind.FOLLOWER,
                    follower.comparedAtMillis == 0 ? follower.reportedAtMillis : follower.comparedAtMillis,
                    new Import.Coverage(follower.comparedAtMillis, unknown, unknown, 0, List.of(), unknown, unknown,
                            follower.health.accessTimes())));
        });
        return all.stream().filter(each -> OwnedInventory.isAtOrBelow(reads, each.directory(), Namespace.ROOT_INODE))
                .sorted(Comparator.comparingLong(Import::directory).thenComparing(Import::address)).toList();
    }

    /** Runs the first step of a scan. Without a transaction, it only returns the result. */
    ScanStatus.Owners begin(@Nullable Txn txn, ScanStep.Begin begin, long nowMillis) {
        int length = begin.address().getBytes(UTF_8).length;
        if (length == 0 || length > Source.MAX_TEXT_BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the address of a source must be 1 to " + Source.MAX_TEXT_BYTES + " bytes long, not " + length);
        }
        if (begin.exclusions().bytes() > ScanExclusions.MAX_BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the exclusions of a source can have at most "
                    + ScanExclusions.MAX_BYTES + " bytes, not " + begin.exclusions().bytes());
        }
        byte[] counter = reads.view.get(ImportRecord.lastNumberKey(reads.mount));
        long last = counter == null ? 0 : NumberRecord.decode(counter, RowKind.SOURCE);
        List<ImportRecord> others = rows(reads);
        ImportRecord old = continued(others.stream().filter(row -> row.source().directory() == top).toList(), begin);
        requireNotFollowed(old, begin, nowMillis);
        prefetch(reads, others);
        ImportRecord own = updated(old, begin, txn == null ? 0 : last + 1, nowMillis);
        ImportRecord enclosing = enclosing(others, old, own, begin);
        if (enclosing != null) {
            own = new ImportRecord(new Import(enclosing.source().number(), top, own.source().address(), begin.kind(),
                    nowMillis, Import.Coverage.NONE), own.host(), own.top(), false, ScanExclusions.NONE);
        }
        Set<Long> separate = new HashSet<>();
        Set<Long> joint = new HashSet<>();
        if (readsSubdirectory(others, own.source(), begin.kind())) {
            joint.add(own.source().number());
        }
        others.remove(old);
        others.remove(enclosing);
        for (ImportRecord other : others) {
            Import source = other.source();
            boolean isObsolete = reads.inode(source.directory()) == null
                    || (begin.mirrors() && source.directory() == top);
            if (isObsolete && txn != null) {
                txn.delete(ImportRecord.key(reads.mount, source.number()));
            } else if (!isObsolete) {
                relate(own, begin.kind(), source, separate, joint);
            }
        }
        last = Math.max(last, own.source().number());
        if (txn != null && enclosing != null) {
            if (old != null) {
                txn.delete(ImportRecord.key(reads.mount, old.source().number()));
            }
        } else if (txn != null) {
            // Each new source writes the counter, so two of them cannot miss each other.
            if (old == null) {
                txn.put(ImportRecord.lastNumberKey(reads.mount), NumberRecord.encode(RowKind.SOURCE, last));
            }
            txn.put(ImportRecord.key(reads.mount, own.source().number()), own.encode());
        }
        return new ScanStatus.Owners(own.source().number(), last, separate, joint,
                enclosing == null ? null : describe(enclosing));
    }

    private ScanStatus.Enclosing describe(ImportRecord enclosing) {
        long directory = enclosing.source().directory();
        String below = SourceHealth.relativePath(reads.pathOf(directory), reads.pathOf(top));
        return new ScanStatus.Enclosing(directory, below, enclosing.exclusions().affecting(below));
    }

    /**
     * Returns the source above the directory that has the same files there, or null. An earlier record of just this subdirectory is merged into it,
     * unless a follower needs that record.
     */
    private @Nullable ImportRecord enclosing(List<ImportRecord> rows, @Nullable ImportRecord old, ImportRecord own,
            ScanStep.Begin begin) {
        if (begin.kind() != Import.Kind.IMPORT || (old != null && (!place(old).equals(place(own))
                || !old.host().equals(own.host()) || reads.view.get(SourceRecord.key(reads.mount, top)) != null))) {
            return null;
        }
        return rows.stream()
                .filter(row -> row.host().equals(own.host()) && isOuter(row.source())
                        && isPartOf(own.source(), row.source()))
                .max(Comparator.comparingInt(row -> row.source().address().length())).orElse(null);
    }

    /** Returns whether a source is an import or a follower of a directory above the target. */
    private boolean isOuter(Import source) {
        return source.kind() != Import.Kind.LOAD && isAbove(source);
    }

    private boolean isAbove(Import source) {
        return source.directory() != top && reads.inode(source.directory()) != null
                && OwnedInventory.isAtOrBelow(reads, /* directory= */ top, /* top= */ source.directory());
    }

    /** Returns whether a source of any kind has a directory above the target. */
    boolean hasOuterSource() {
        return rows(reads).stream().anyMatch(row -> isAbove(row.source()));
    }

    /**
     * Returns whether a scan reads a subdirectory of an outer source, on any host. A follower's target need not be at the place of that subdirectory,
     * because a scan of the outer source can rename the target while the follower runs.
     */
    private boolean readsSubdirectory(List<ImportRecord> rows, Import own, Import.Kind kind) {
        return kind != Import.Kind.LOAD && rows.stream().map(ImportRecord::source)
                .filter(outer -> own.address().startsWith(outer.address()) && isOuter(outer))
                .anyMatch(outer -> kind == Import.Kind.FOLLOWER || isPartOf(own, outer));
    }

    /** Returns the source that a scan continues, among those of its directory. */
    private static @Nullable ImportRecord continued(List<ImportRecord> rows, ScanStep.Begin begin) {
        boolean isLoad = begin.kind() == Import.Kind.LOAD;
        Origin origin = Origin.of(begin);
        Predicate<ImportRecord> hasAddress = row -> row.source().address().equals(origin.address);
        // Hosts that share a file system report the same top directory. A container can have a new host name for each run.
        List<Predicate<ImportRecord>> evidence = List.of(hasAddress.and(row -> row.host().equals(origin.host)),
                row -> row.top().equals(begin.top()) && (begin.top().birthNs() != 0 || hasAddress.test(row)),
                hasAddress.and(_ -> begin.deletes()),
                row -> isLoad && row.source().kind() == Import.Kind.LOAD,
                row -> rows.size() == 1 && (begin.deletes() || isLoad || row.source().kind() == Import.Kind.LOAD));
        return evidence.stream().flatMap(test -> rows.stream().filter(test).sorted(LATEST_FIRST)).findFirst()
                .orElse(null);
    }

    /** Rejects an import or a load that would delete the entries of another source while its follower runs. The follower would not notice that. */
    private void requireNotFollowed(@Nullable ImportRecord continued, ScanStep.Begin begin, long nowMillis) {
        if (begin.kind() == Import.Kind.FOLLOWER || !(begin.deletes() || begin.mirrors())) {
            return;
        }
        byte[] key = SourceRecord.key(reads.mount, top);
        byte[] stored = reads.view.get(key);
        SourceRecord follower = stored == null ? null : NamespaceReads.decoded(key, stored, SourceRecord::decode);
        if (follower == null || !follower.isActive(nowMillis) || follower.address.equals(Origin.of(begin).address)) {
            return;
        }
        boolean continuesFollowed = continued != null && continued.source().address().equals(follower.address);
        boolean isSameTree = continued != null && continued.top().equals(begin.top()) && begin.top().birthNs() != 0;
        if (continuesFollowed ? !isSameTree : begin.mirrors()) {
            throw new NamespaceException(Reason.ALREADY_EXISTS, (begin.kind() == Import.Kind.LOAD
                    ? "cannot load "
                    : "cannot import ") + Origin.of(begin).address
                    + " with deletions, because a running follower keeps another source in the target directory;"
                    + " choose another directory with --path, or stop that follower");
        }
    }

    private ImportRecord updated(@Nullable ImportRecord old, ScanStep.Begin begin, long newNumber, long nowMillis) {
        Origin origin = Origin.of(begin);
        if (old == null) {
            return new ImportRecord(
                    new Import(newNumber, top, origin.address, begin.kind(), nowMillis, Import.Coverage.NONE),
                    origin.host, begin.top(), begin.deletes(), begin.exclusions());
        }
        // A list that only adds to an imported tree, such as a list of labels, says nothing about its source.
        if (begin.kind() == Import.Kind.LOAD && old.source().kind() != Import.Kind.LOAD && !begin.deletes()) {
            return old;
        }
        return new ImportRecord(new Import(old.source().number(), top, origin.address, begin.kind(), nowMillis,
                old.source().coverage()), origin.host, begin.top(), old.takesOver(), begin.exclusions());
    }

    /** Adds a source to one of the sets, unless the scan takes over its entries. */
    private void relate(ImportRecord own, Import.Kind kind, Import other, Set<Long> separate, Set<Long> joint) {
        if (other.directory() == top) {
            if (other.kind() != Import.Kind.LOAD) {
                separate.add(other.number());
            }
        } else if (OwnedInventory.isAtOrBelow(reads, other.directory(), top)) {
            (isPartOf(other, own.source()) ? joint : separate).add(other.number());
        } else if (OwnedInventory.isAtOrBelow(reads, top, other.directory())) {
            if (kind == Import.Kind.LOAD || other.kind() == Import.Kind.LOAD || isPartOf(own.source(), other)) {
                joint.add(other.number());
            } else if (!own.takesOver()) {
                separate.add(other.number());
            }
        }
    }

    /** Returns whether the address of a nested source is that of its directory in the outer source. */
    private boolean isPartOf(Import inner, Import outer) {
        String below = SourceHealth.relativePath(reads.pathOf(outer.directory()), reads.pathOf(inner.directory()));
        return inner.address().equals(outer.address() + below + "/");
    }

    /** Stores the coverage of a scan, unless its source has been dropped since. */
    void finish(Txn txn, ScanStep.Finish finish) {
        Import.Coverage coverage = finish.coverage();
        validate(coverage);
        byte[] key = ImportRecord.key(reads.mount, Math.max(0, finish.number()));
        ImportRecord row = read(txn, key);
        if (row != null && row.source().directory() == top) {
            txn.put(key, new ImportRecord(row.source().withCoverage(coverage.withStart(row.source().startedAtMillis())),
                    row.host(), row.top(), false, row.exclusions()).encode());
        } else if (row != null && reads.inode(row.source().directory()) != null
                && OwnedInventory.isAtOrBelow(reads, /* directory= */ top, /* top= */ row.source().directory())) {
            String below = SourceHealth.relativePath(reads.pathOf(row.source().directory()), reads.pathOf(top));
            txn.put(key, row.withCoverage(withSubdirectory(row.source().coverage(), below, coverage)).encode());
        }
    }

    /** Returns the coverage of a source after a scan of one subdirectory. Its time and its totals stay those of the last whole scan. */
    private static Import.Coverage withSubdirectory(Import.Coverage whole, String below, Import.Coverage part) {
        List<String> paths = new ArrayList<>(whole.unreadPaths());
        paths.removeIf(path -> (path + "/").startsWith(below + "/"));
        long unread = whole.unreadDirectories() - whole.unreadPaths().size() + paths.size() + part.unreadDirectories();
        long bytes = paths.stream().mapToLong(path -> path.getBytes(UTF_8).length).sum();
        for (String relative : part.unreadPaths()) {
            String path = relative.isEmpty() ? below : below + "/" + relative;
            bytes += path.getBytes(UTF_8).length;
            if (paths.size() < Import.Coverage.MAX_PATHS && bytes <= Import.Coverage.MAX_PATH_BYTES) {
                paths.add(path);
            }
        }
        paths.sort(null);
        // The earlier counts do not say how much of them was in the subdirectory, so the larger count is the better estimate.
        return new Import.Coverage(whole.startedAtMillis(), whole.entries(),
                Math.max(whole.staleEntries(), part.staleEntries()), unread, paths, whole.capacityBytes(),
                whole.freeBytes(), whole.accessTimes(), Math.max(whole.rejectedKeys(), part.rejectedKeys()),
                Math.max(whole.noncurrentBytes(), part.noncurrentBytes()));
    }

    /** Deletes the record of a source of the directory. */
    void drop(Txn txn, long number) {
        byte[] key = ImportRecord.key(reads.mount, Math.max(0, number));
        ImportRecord row = read(txn, key);
        if (row != null && row.source().directory() == top) {
            txn.delete(key);
        }
    }

    private static @Nullable ImportRecord read(Txn txn, byte[] key) {
        byte[] stored = txn.get(key);
        return stored == null ? null : NamespaceReads.decoded(key, stored, ImportRecord::decode);
    }

    private static void validate(Import.Coverage coverage) {
        List<String> paths = coverage.unreadPaths();
        if (paths.size() > Math.min(Import.Coverage.MAX_PATHS, coverage.unreadDirectories())
                || paths.stream().mapToLong(path -> path.getBytes(UTF_8).length)
                        .sum() > Import.Coverage.MAX_PATH_BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "a scan can list at most " + Import.Coverage.MAX_PATHS
                    + " unread directories of " + Import.Coverage.MAX_PATH_BYTES
                    + " bytes, and no more than it has counted");
        }
        if (LongStream.of(coverage.entries(), coverage.staleEntries(), coverage.capacityBytes(), coverage.freeBytes(),
                coverage.rejectedKeys(), coverage.noncurrentBytes())
                .anyMatch(value -> value < Import.Coverage.UNKNOWN)) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the coverage of a scan has a count or a size below -1");
        }
        paths.stream().filter(path -> !path.isEmpty()).flatMap(path -> Stream.of(path.split("/", -1)))
                .forEach(FileName::ofEscaped);
    }
}
