package io.nokv.fsmeta.exec.scan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanExclusions;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.SourceHealth;
import io.nokv.fsmeta.exec.mount.OwnedInventory;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.ImportRecord;
import io.nokv.fsmeta.record.NumberRecord;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.SourceRecord;
import io.nokv.fsmeta.txn.Txn;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The first step of a scan into the directory {@code top}. The invariant is that a directory has one source: a scan continues that source, replaces it on
 * request, or fails. An import of a subdirectory continues the source that encloses it. Used once.
 */
final class ScanStart {
    private final NamespaceReads reads;
    private final long top;
    private final ScanStep.Begin begin;
    private final long nowMillis;
    private final ImportRows imports;
    private final List<ImportRecord> rows;
    /** The row of the scan if it were a new source. It has no number yet. */
    private final ImportRecord scan;

    ScanStart(NamespaceReads reads, long top, ScanStep.Begin begin, long nowMillis) {
        validate(begin);
        this.reads = reads;
        this.top = top;
        this.begin = begin;
        this.nowMillis = nowMillis;
        this.imports = new ImportRows(reads, top);
        this.rows = ImportRows.rows(reads).stream().sorted(ImportRows.LATEST_FIRST).toList();
        ImportRows.prefetch(reads, rows);
        String url = begin.address();
        int path = !isLoad() && url.startsWith(ImportRows.FILE) ? url.indexOf('/', ImportRows.FILE.length()) : -1;
        this.scan = new ImportRecord(
                new Import(0, top, path < 0 ? url : ImportRows.FILE + url.substring(path), begin.kind(), nowMillis,
                        Import.Coverage.NONE),
                path < 0 ? "" : url.substring(ImportRows.FILE.length(), path), begin.top(), replaces(),
                begin.exclusions(), begin.alias(), begin.instance(), begin.deletes());
    }

    private static void validate(ScanStep.Begin begin) {
        int length = Stream.of(begin.address(), begin.alias(), begin.instance())
                .mapToInt(text -> text.getBytes(UTF_8).length).max().orElseThrow();
        if (begin.address().isEmpty() || length > Source.MAX_TEXT_BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the address of a source must be 1 to "
                    + Source.MAX_TEXT_BYTES + " bytes long, not " + (begin.address().isEmpty() ? 0 : length));
        }
        if (begin.exclusions().bytes() > ScanExclusions.MAX_BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the exclusions of a source can have at most "
                    + ScanExclusions.MAX_BYTES + " bytes, not " + begin.exclusions().bytes());
        }
    }

    private boolean isLoad() {
        return begin.kind() == Import.Kind.LOAD;
    }

    private static boolean isLoad(ImportRecord row) {
        return row.source().kind() == Import.Kind.LOAD;
    }

    private boolean replaces() {
        return begin.replaces() || begin.mirrors();
    }

    /** Runs the step. Without a transaction, it only returns the result. */
    ScanStatus.Owners run(@Nullable Txn txn) {
        byte[] counter = reads.view.get(ImportRecord.lastNumberKey(reads.mount));
        long last = counter == null ? 0 : NumberRecord.decode(counter, RowKind.SOURCE);
        List<ImportRecord> here = rows.stream().filter(row -> row.source().directory() == top).toList();
        ImportRecord old = here.stream().filter(this::hasAddress).findFirst()
                .or(() -> here.stream().filter(this::hasTop).findFirst()).orElse(null);
        if (old == null && isLoad() && !begin.deletes() && !here.isEmpty()) {
            // A list that only adds to an imported tree, such as a list of labels, is no source of it.
            return owners(scan, last, row -> !here.contains(row), null, ScanStatus.History.NONE);
        }
        requireNoOtherFollower(old);
        if (old == null) {
            old = replaced(here);
        }
        ImportRecord enclosing = enclosing(old);
        ImportRecord continued = enclosing == null ? old : enclosing;
        long number = continued != null ? continued.source().number() : txn == null ? 0 : last + 1;
        ImportRecord own = updated(enclosing == null ? old : null, number);
        // A list has no address that could contradict a file tree or a bucket, so it yields to one.
        List<ImportRecord> obsolete = rows.stream()
                .filter(row -> row.source().number() != number && (reads.inode(row.source().directory()) == null
                        || (here.contains(row)
                                && (replaces() || isLoad(row)))))
                .toList();
        if (txn != null) {
            obsolete.forEach(row -> txn.delete(ImportRecord.key(reads.mount, row.source().number())));
            if (continued == null) {
                // Each new source writes the counter, so two of them cannot miss each other.
                txn.put(ImportRecord.lastNumberKey(reads.mount), NumberRecord.encode(RowKind.SOURCE, number));
            }
            if (enclosing == null) {
                txn.put(ImportRecord.key(reads.mount, number), own.encode());
            } else if (enclosing.isPruned() && !begin.deletes()) {
                txn.put(ImportRecord.key(reads.mount, number), enclosing.accumulated().encode());
            }
        }
        Predicate<ImportRecord> isOther = row -> row.source().number() != number && !obsolete.contains(row);
        // The scan also deletes the entries of earlier imports of its subdirectories.
        List<ImportRecord> parts = rows.stream()
                .filter(row -> isOther.test(row) && !isLoad(row) && isBelow(row) && isPartOf(row, own)).toList();
        return owners(own, Math.max(last, number), isOther, enclosing,
                new ScanStatus.History(
                        (continued != null && !continued.isPruned()) || parts.stream().anyMatch(row -> !row.isPruned()),
                        enclosing == null && (old == null ? parts.stream() : Stream.of(old))
                                .anyMatch(row -> excludesMoreThan(row.exclusions())),
                        here.stream().anyMatch(isOther)));
    }

    /** Returns whether a source has an address of the scan, on its host or at its endpoint. All lists count as one source. */
    private boolean hasAddress(ImportRecord row) {
        return (isLoad() || isLoad(row))
                ? isLoad() && isLoad(row)
                : hasSameHost(row, scan) && !Collections.disjoint(row.addresses(), scan.addresses());
    }

    /** Returns whether a source has the top directory of the scan. Machines from one image have equal identities, so a local one counts only on its kernel. */
    private boolean hasTop(ImportRecord row) {
        return scan.top().birthNs() != 0 && row.top().equals(scan.top())
                && (row.host().equals(scan.host()) || mayShareInstance(row, scan));
    }

    private static boolean hasSameHost(ImportRecord a, ImportRecord b) {
        return a.host().equals(b.host()) && (!a.host().isEmpty() || mayShareInstance(a, b));
    }

    private static boolean mayShareInstance(ImportRecord a, ImportRecord b) {
        return a.instance().isEmpty() || b.instance().isEmpty() || a.instance().equals(b.instance());
    }

    /**
     * Returns the source of the directory that a different one replaces, or null if the scan adds a source.
     *
     * @throws NamespaceException ALREADY_EXISTS if another source has the directory, and the scan does not replace it
     */
    private @Nullable ImportRecord replaced(List<ImportRecord> here) {
        ImportRecord occupant = here.stream().filter(row -> !isLoad(row)).findFirst().orElse(null);
        if (replaces()) {
            return occupant;
        } else if (occupant != null) {
            throw occupied("belongs to the source " + describe(occupant),
                    occupant.host().equals(scan.host())
                            ? ""
                            : ". If both hosts see the same files, pass --host " + occupant.host());
        }
        long owner = factsOf(top).source();
        if (!isLoad() && here.isEmpty() && reads.requireDirectory(top).state().entries() > 0 && rows.stream()
                .anyMatch(row -> row.source().number() == owner && isOuter(row) && !isSubdirectoryOf(row))) {
            // The user may be unable to see that source.
            throw occupied("has the entries of a different source, whose directory is above it", "");
        }
        return null;
    }

    private NamespaceException occupied(String cause, String furtherRemedy) {
        return new NamespaceException(Reason.ALREADY_EXISTS, "cannot " + (isLoad() ? "load " : "import ")
                + describe(scan) + ", because the target directory " + NameEscapes.escape(reads.pathOf(top)) + " "
                + cause
                + "; choose another directory with --path, or pass --replace to delete the entries of that source"
                + furtherRemedy);
    }

    private static String describe(ImportRecord row) {
        String place = row.host().isEmpty() ? row.instance() : row.host();
        return row.source().address() + (place.isEmpty() ? "" : " on " + place);
    }

    /** Rejects an import or a load that would take the directory from a running follower, which would not notice that. */
    private void requireNoOtherFollower(@Nullable ImportRecord continued) {
        byte[] key = SourceRecord.key(reads.mount, top);
        byte[] stored = begin.kind() == Import.Kind.FOLLOWER ? null : reads.view.get(key);
        SourceRecord follower = stored == null ? null : NamespaceReads.decoded(key, stored, SourceRecord::decode);
        if (follower == null || !follower.isActive(nowMillis)) {
            return;
        }
        ImportRecord followed = rows.stream()
                .filter(row -> row.source().directory() == top && row.addresses().contains(follower.address))
                .findFirst().orElse(null);
        boolean isSame = followed == null
                ? continued != null || scan.addresses().contains(follower.address)
                : followed.equals(continued);
        if (!isSame && (continued == null || replaces())) {
            throw new NamespaceException(Reason.ALREADY_EXISTS, "cannot " + (isLoad() ? "load " : "import ")
                    + describe(scan) + ", because a running follower keeps another source in the target directory;"
                    + " choose another directory with --path, or stop that follower and pass --replace");
        }
    }

    /** Returns the source above the directory that has the same files there, or null. An earlier record of this subdirectory comes first. */
    private @Nullable ImportRecord enclosing(@Nullable ImportRecord old) {
        if (begin.kind() != Import.Kind.IMPORT || begin.standsAlone() || old != null) {
            return null;
        }
        return rows.stream().filter(row -> isOuter(row) && isPartOf(scan, row))
                .max(Comparator.comparingInt(row -> reads.pathOf(row.source().directory()).length)).orElse(null);
    }

    private boolean isBelow(ImportRecord row) {
        long directory = row.source().directory();
        return directory != top && reads.inode(directory) != null && OwnedInventory.isAtOrBelow(reads, directory, top);
    }

    /** Returns whether a source is an import or a follower of a directory above the target. */
    private boolean isOuter(ImportRecord row) {
        return !isLoad(row) && imports.isAbove(row.source());
    }

    /**
     * Returns whether the scan reads a subdirectory of an outer source. A follower's target need not be at the place of that subdirectory, because a scan of
     * the outer source can rename the target while the follower runs.
     */
    private boolean isSubdirectoryOf(ImportRecord outer) {
        return isPartOf(scan, outer) || (begin.kind() == Import.Kind.FOLLOWER && hasSameHost(scan, outer)
                && scan.source().address().startsWith(outer.source().address()));
    }

    /** Returns whether a nested source is the directory that the outer source has at its place. */
    private boolean isPartOf(ImportRecord inner, ImportRecord outer) {
        long directory = inner.source().directory();
        String below = SourceHealth.relativePath(reads.pathOf(outer.source().directory()), reads.pathOf(directory));
        if (hasSameHost(inner, outer)
                && outer.addresses().stream().anyMatch(address -> inner.addresses().contains(address + below + "/"))) {
            return true;
        }
        SourceFacts stored = factsOf(directory);
        long birthNs = inner.top().birthNs();
        return stored.source() == outer.source().number() && stored.inode() == inner.top().inode() && birthNs != 0
                && (birthNs == stored.birthNs() || birthNs == stored.handle())
                && (inner.host().equals(outer.host()) || mayShareInstance(inner, outer));
    }

    private SourceFacts factsOf(long directory) {
        return reads.entryOf(directory).attributes().facts();
    }

    private ImportRecord updated(@Nullable ImportRecord old, long number) {
        // The address stays if it still names the source, because it decides the default target and the real paths.
        boolean swaps = old != null && old.source().address().equals(scan.alias());
        Import source = new Import(number, top, swaps ? scan.alias() : scan.source().address(), begin.kind(), nowMillis,
                old == null ? Import.Coverage.NONE : old.source().coverage());
        // The commands of release 0.9.0 name no endpoint.
        String instance = old != null && !isLoad() && scan.host().isEmpty() && scan.instance().isEmpty()
                ? old.instance()
                : scan.instance();
        return new ImportRecord(source, scan.host(), scan.top(), replaces() || (old != null && old.takesOver()),
                scan.exclusions(), swaps ? scan.source().address() : scan.alias(), instance, scan.isPruned());
    }

    private boolean excludesMoreThan(ScanExclusions earlier) {
        return (begin.exclusions().oneFileSystem() && !earlier.oneFileSystem())
                || !Set.copyOf(earlier.rules()).containsAll(begin.exclusions().rules());
    }

    private ScanStatus.Owners owners(ImportRecord own, long last, Predicate<ImportRecord> isOther,
            @Nullable ImportRecord enclosing, ScanStatus.History history) {
        Set<Long> separate = new HashSet<>();
        Set<Long> joint = new HashSet<>();
        if (!isLoad() && !begin.standsAlone() && rows.stream().anyMatch(row -> isOuter(row) && isSubdirectoryOf(row))) {
            joint.add(own.source().number());
        }
        rows.stream().filter(row -> isOther.test(row) && reads.inode(row.source().directory()) != null)
                .forEach(other -> relate(own, other, separate, joint));
        return new ScanStatus.Owners(own.source().number(), last, separate, joint,
                enclosing == null ? null : describeEnclosing(enclosing), history);
    }

    /** Adds a source to one of the sets, unless the scan takes over its entries. */
    private void relate(ImportRecord own, ImportRecord other, Set<Long> separate, Set<Long> joint) {
        long number = other.source().number();
        long directory = other.source().directory();
        if (directory == top) {
            separate.add(number);
        } else if (OwnedInventory.isAtOrBelow(reads, directory, top)) {
            (isPartOf(other, own) ? joint : separate).add(number);
        } else if (OwnedInventory.isAtOrBelow(reads, top, directory)) {
            if (isLoad() || isPartOf(own, other)) {
                joint.add(number);
            } else if (!isLoad(other) && !own.takesOver()) {
                separate.add(number);
            }
        }
    }

    private ScanStatus.Enclosing describeEnclosing(ImportRecord enclosing) {
        long directory = enclosing.source().directory();
        String below = SourceHealth.relativePath(reads.pathOf(directory), reads.pathOf(top));
        return new ScanStatus.Enclosing(directory, below, enclosing.exclusions().affecting(below));
    }
}
