package io.nokv.load.list;

import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.load.input.InputException;
import io.nokv.load.labels.MovedLabels;
import io.nokv.load.posix.FileSystems;
import io.nokv.load.tree.LoadCounters;
import io.nokv.load.tree.LoadOptions;
import io.nokv.load.tree.PathEntry;
import io.nokv.load.tree.ScanOrigin;
import io.nokv.load.tree.ScanRecord;
import io.nokv.load.tree.TargetDirectory;
import io.nokv.load.tree.TreeEdits;
import io.nokv.load.tree.TreeWriter;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes a checked list into a namespace, one mount after the other. */
public final class ListLoad {
    private final Namespace namespace;
    private final LoadOptions options;
    private final LoadCounters counters;
    private final Consumer<String> notices;
    private boolean isFormatGuessed;
    private boolean acceptsPartial;
    private String address = "-";

    public ListLoad(Namespace namespace, LoadOptions options, LoadCounters counters, Consumer<String> notices) {
        this.notices = notices;
        this.namespace = namespace;
        this.options = options;
        this.counters = counters;
    }

    /** Declares whether the format of the list was detected. Such a list deletes nothing unless it names an existing entry. */
    public ListLoad withGuessedFormat(boolean guessed) {
        isFormatGuessed = guessed;
        return this;
    }

    /** Sets the name under which the list is recorded as a source. */
    public ListLoad withAddress(String name) {
        address = name;
        return this;
    }

    /** Declares whether the list deletes entries even if it looks incomplete. */
    public ListLoad withPartial(boolean accepted) {
        acceptsPartial = accepted;
        return this;
    }

    /**
     * Writes the list. If a mount fails, the mounts before it stay loaded.
     *
     * @param mount receives the entries of a list with one mount; null for the mounts that the list names
     * @param defaultMount the mount of an empty list
     * @param path the directory that corresponds to the top of the list
     * @throws InputException if the list looks incomplete and would delete entries; its rows may have been loaded
     */
    public void run(PathList list, @Nullable String mount, String defaultMount, byte[] path) {
        List<String> mounts = list.mounts().isEmpty() && options.delete() ? List.of(defaultMount) : list.mounts();
        if (mounts.size() > 1 && (mount != null || path.length > 1)) {
            throw new InputException("the file contains several mounts (" + mounts.get(0) + ", " + mounts.get(1)
                    + "), which cannot be loaded into a single mount or directory");
        }
        LoadOptions effective = options;
        if (options.delete() && list.hasUnreadRows()) {
            notices.accept("nothing is deleted, because rejected rows may name entries that exist; correct those"
                    + " rows and repeat the load with --delete");
            effective = options.withoutDelete();
        }
        if (effective.delete() && isFormatGuessed && list.size() > 0) {
            mounts.forEach(listed -> requireMatch(list, listed, mount == null ? listed : mount, path));
        }
        String gap = null;
        for (String listed : effective.delete() && !acceptsPartial && !list.gaps().isEmpty()
                ? mounts
                : List.<String>of()) {
            String found = new DeletionCheck(list, listed).run(namespace,
                    trialTarget(list, mount == null ? listed : mount, path), dryRun());
            gap = gap == null ? found : gap;
        }
        effective = gap == null ? effective : effective.withoutDelete();
        for (String listed : mounts) {
            TargetDirectory target = target(mount == null ? listed : mount, path, list);
            begin(list, target, effective);
            long before = counters.merged.sum();
            if (effective.sync() && !effective.dryRun()) {
                list.setSuccessorCheck(
                        new SuccessorCheck(list, listed, new TreeEdits(namespace, target, effective, list, counters)));
            }
            try {
                // An export owns all attributes, and an object store cannot move a key.
                if (options.delete() && !effective.dryRun() && !list.hasAllXattrs() && !list.impliesDirectories()) {
                    writeKeepingLabels(list, listed, target, effective);
                } else {
                    write(list, target, effective, consumer -> list.read(listed, consumer));
                }
            } catch (RuntimeException e) {
                if (!options.sync()) {
                    target.abandon(e, visitor -> list.scan(listed, visitor));
                }
                throw e;
            } finally {
                list.setSuccessorCheck(null);
            }
            if (list.gaps().hasLinkCounts && gap == null && !effective.dryRun()) {
                new PrunedDirectories(namespace, target).update(list.gaps(),
                        new TreeEdits(namespace, target, effective, list, counters));
            }
            target.scan().coverage().setOmitted(list.rejectedRows(), Import.Coverage.UNKNOWN);
            target.scan().finish(counters.merged.sum() - before,
                    FileSystems.Space.UNKNOWN,
                    target.scan().coverage().accessTimesOfList());
        }
        if (gap != null) {
            throw new InputException(
                    (options.dryRun() ? "nothing would be deleted" : "the rows were loaded, but nothing was deleted")
                            + ", because " + gap + DeletionCheck.REMEDY);
        }
        if (!list.gaps().unterminated.isEmpty() && counters.trashed.sum() > 0) {
            notices.accept(
                    "the last line has no terminator, so the deleted entries were moved to the trash; if the list was truncated, get them back with nokv trash restore");
        }
    }

    /** Records a list as a source. An export is none: it is a copy of a tree with its bytes and attributes, and mirrors it in full. */
    private void begin(PathList list, TargetDirectory target, LoadOptions effective) {
        if (!list.hasAllXattrs()) {
            ScanRecord scan = target.scanWith(namespace,
                    new ScanRecord.Settings(ScanOrigin.of(address), Import.Kind.LOAD, effective, true, notices));
            scan.kept().setImported(list.managedXattrs());
            scan.begin();
        }
    }

    private TargetDirectory trialTarget(PathList list, String mount, byte[] path) {
        TargetDirectory target = TargetDirectory.existing(namespace, mount, path, true);
        begin(list, target, dryRun());
        return target;
    }

    private void write(PathList list, TargetDirectory target, LoadOptions effective,
            Consumer<Consumer<PathEntry>> entries) {
        try (TreeWriter writer = new TreeWriter(namespace, target, effective, list, counters)) {
            entries.accept(entry -> {
                entry.hasAllXattrs = effective.delete() && list.hasAllXattrs();
                writer.accept(entry);
            });
            target.publish(writer.finish());
        }
    }

    private void writeKeepingLabels(PathList list, String listed, TargetDirectory target, LoadOptions effective) {
        TreeEdits edits = new TreeEdits(namespace, target, effective, list, counters);
        try (MovedLabels labels = MovedLabels.ofListing(edits, namespace.readVersion(), list.scratch())) {
            boolean fits = true;
            try {
                list.keepLabels(labels);
                write(list, target, effective, consumer -> list.read(listed, consumer));
            } catch (NamespaceException e) {
                if (e.reason() != Reason.QUOTA_EXCEEDED || !labels.keepsAny()) {
                    throw e;
                }
                fits = false;
            } finally {
                list.keepLabels(null);
            }
            labels.moveLabels(null);
            labels.removeKept(edits::removeKeepingTimes);
            labels.releaseRows(true);
            // If the deletions were withheld, the repeated load may have labels to move to the new entries.
            labels.removeLog(effective.delete() || !edits.canScan() || !edits.hasLabelsBelow(target.inode()));
            if (!fits) {
                notices.accept(
                        "the custom attributes of renamed entries are not kept, because a quota has no room for both names");
                list.read(listed, _ -> {});
                write(list, target, effective, consumer -> list.scan(listed, entry -> {
                    consumer.accept(entry);
                    return true;
                }));
            }
        }
    }

    private LoadOptions dryRun() {
        return new LoadOptions(true, true, true, options.batch(), options.inFlight()).withReach(options.reach());
    }

    /** Fails if the list would delete entries although it names no existing entry. It runs a dry run up to the first match. */
    private void requireMatch(PathList list, String listed, String mount, byte[] path) {
        LoadCounters trial = new LoadCounters();
        PathEntry[] example = new PathEntry[1];
        TargetDirectory target = trialTarget(list, mount, path);
        try (TreeWriter writer = new TreeWriter(namespace, target,
                dryRun(), list, trial)) {
            list.scan(listed, entry -> {
                example[0] = entry;
                writer.accept(entry);
                return trial.matched.sum() == 0;
            });
            if (trial.matched.sum() == 0) {
                writer.finish();
            }
        }
        if (trial.matched.sum() == 0 && trial.deleted.sum() > 0) {
            throw new InputException("nothing was changed: --delete would remove " + trial.deleted.sum()
                    + " entries from mount " + mount + ", and the list names none of the existing entries, so its"
                    + " format may have been detected wrongly. One path was read as \"" + example[0].shownPath()
                    + "\". If that is right, pass --format to confirm the format");
        }
    }

    private TargetDirectory target(String mount, byte[] path, PathList list) {
        if (options.sync()) {
            return TargetDirectory.existing(namespace, mount, path, options.dryRun());
        }
        TargetDirectory target = TargetDirectory.fresh(namespace, mount, path, "load " + list.fingerprint(),
                options.dryRun());
        if (target.isResumed()) {
            notices.accept("resuming an interrupted load into the mount " + mount);
        }
        return target;
    }
}
