package io.nokv.fsmeta.exec.scan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.exec.mount.OwnedInventory;
import io.nokv.fsmeta.exec.mount.SourceTable;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.PrefixScan;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.record.ImportRecord;
import io.nokv.fsmeta.record.SourceRecord;
import io.nokv.fsmeta.txn.Txn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rows of the recorded sources, as a scan into the directory {@code top} sees them. {@link ScanStart} creates them. */
record ImportRows(NamespaceReads reads, long top) {
    static final String FILE = "file://";
    static final Comparator<ImportRecord> LATEST_FIRST = Comparator
            .comparingLong((ImportRecord row) -> row.source().startedAtMillis())
            .thenComparingLong(row -> row.source().number()).reversed();

    static List<ImportRecord> rows(NamespaceReads reads) {
        List<ImportRecord> rows = new ArrayList<>();
        PrefixScan.forEach(reads.view, ImportRecord.prefix(reads.mount),
                (key, value) -> rows.add(NamespaceReads.decoded(key, value, ImportRecord::decode)));
        return rows;
    }

    /** Returns the targets of the recorded sources. */
    static List<Long> directories(NamespaceReads reads) {
        return rows(reads).stream().map(row -> row.source().directory()).toList();
    }

    static void prefetch(NamespaceReads reads, List<ImportRecord> rows) {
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
            boolean isFollowed = follower != null && row.addresses().contains(follower.address)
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

    /** Returns whether the directory of a source is above the target. */
    boolean isAbove(Import source) {
        return source.directory() != top && reads.inode(source.directory()) != null
                && OwnedInventory.isAtOrBelow(reads, /* directory= */ top, /* top= */ source.directory());
    }

    /** Returns whether a source of any kind has a directory above the target. */
    boolean hasOuterSource() {
        return rows(reads).stream().anyMatch(row -> isAbove(row.source()));
    }

    /** Stores the coverage of a scan, unless its source has been dropped since. */
    void finish(Txn txn, ScanStep.Finish finish) {
        Import.Coverage coverage = finish.coverage();
        validate(coverage);
        byte[] key = ImportRecord.key(reads.mount, Math.max(0, finish.number()));
        ImportRecord row = read(txn, key);
        if (row != null && row.source().directory() == top) {
            txn.put(key, row.finished(coverage).encode());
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
                whole.staleEntries(), unread, paths, whole.capacityBytes(),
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
