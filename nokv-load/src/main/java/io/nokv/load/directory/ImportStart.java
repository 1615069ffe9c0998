package io.nokv.load.directory;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.load.posix.FileStatus;
import io.nokv.load.posix.Posix;
import io.nokv.load.posix.PosixException;
import io.nokv.load.tree.BytePaths;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.ScanOrigin;
import io.nokv.load.tree.ScanRecord;
import io.nokv.load.tree.TargetDirectory;
import io.nokv.load.tree.TreeEdits;
import io.nokv.load.tree.TreePaths;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * The checks that precede the first change of an import of a local directory.
 *
 * @param scans creates the record of the scan for an origin and its options
 */
record ImportStart(Namespace namespace, TargetDirectory target, ImportOptions options, Posix posix,
        BiFunction<ScanOrigin, LoadOptions, ScanRecord> scans) {
    private static final int SAMPLE = 1_000;

    /** A scan that has not begun, with its options and the sources that it will meet. */
    record Plan(ScanRecord scan, LoadOptions writing, ScanStatus.Owners owners) {}

    /** @throws NamespaceException ALREADY_EXISTS if a different source has the target */
    Plan plan(ScanOrigin origin, LoadOptions writing) {
        Plan plan;
        try {
            plan = preview(origin, writing);
        } catch (NamespaceException e) {
            if (e.reason() != Reason.ALREADY_EXISTS || !writing.delete() || writing.reach() != LoadOptions.Reach.UNOWNED
                    || !isCopy(origin, writing)) {
                throw e;
            }
            plan = preview(origin, writing.withReach(LoadOptions.Reach.REPLACED));
        }
        ScanStatus.Enclosing enclosing = plan.owners.enclosing();
        // The enclosing source would delete the entries of a directory that it excludes.
        return enclosing != null && RecordedExclusions.excludesTop(options, enclosing, posix)
                ? preview(origin.standingAlone(), plan.writing)
                : plan;
    }

    private Plan preview(ScanOrigin origin, LoadOptions writing) {
        ScanRecord scan = scans.apply(origin, writing);
        return new Plan(scan, writing, scan.preview());
    }

    /** Returns whether the source is a later copy of the target's only source on this host. Most files of such a copy have their stored size and mtime. */
    private boolean isCopy(ScanOrigin origin, LoadOptions writing) {
        List<Import> sources = namespace.sources().imports(options.mount(), 0).stream()
                .filter(source -> source.directory() == target.inode()).toList();
        if (sources.size() != 1 || !sources.getFirst().host().equals(origin.host())) {
            return false;
        }
        TreeEdits edits = new TreeEdits(namespace, target, writing, (_, _) -> {}, new LoadCounters());
        Map<String, Attributes> sample = new HashMap<>();
        for (Deque<String> left = new ArrayDeque<>(List.of("")); !left.isEmpty() && sample.size() < SAMPLE;) {
            edits.list(List.of(left.remove()), (directory, entry) -> {
                Attributes stored = entry.attributes();
                if (stored.isDirectory()) {
                    left.add(BytePaths.join(directory, entry.name().bytes()));
                } else if (stored.size() > 0 && stored.facts().source() != 0 && sample.size() < SAMPLE) {
                    sample.put(BytePaths.join(directory, entry.name().bytes()), stored);
                }
            });
        }
        long equal = sample.entrySet().stream().filter(file -> hasFile(file.getKey(), file.getValue())).count();
        return equal > 0 && 2 * equal >= sample.size();
    }

    private boolean hasFile(String path, Attributes stored) {
        try {
            FileStatus file = posix.status(TreePaths.join(options.source(), BytePaths.bytes(path)), false);
            return file.size() == stored.size() && file.mtimeNs() == stored.mtimeNs();
        } catch (PosixException _) {
            return false;
        }
    }

    /** Rejects an empty source whose target has its entries, because its file system may not be mounted. */
    void requireEntries(Plan plan) {
        try (Posix.Directory top = posix.openDirectory(options.source(), true)) {
            List<FileName> names = MissingMounts.namesIfEmpty(top, options, new byte[0]);
            if (names != null) {
                target.requireNoEntriesOf(plan.owners, NameEscapes.escape(options.source()), names);
            }
        }
    }
}
