package io.nokv.server.trees;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Difference;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Rows;
import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.fsmeta.api.TreeRef;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.server.backup.BackupMount;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The step of a directory's restore that brings back its labels. A label names a version of the target database, so the target must have had the
 * label's tree. Each earlier tree is therefore copied to the directory's path, labelled and deleted, before the restored tree is copied. Used once.
 */
final class LabelCopy {
    private static final int MAX_NAMED = 20;
    private static final String SCHEDULED_PREFIX = "auto-";
    /** The failures that concern only one label. */
    private static final Set<Reason> REJECTIONS = Set.of(Reason.ALREADY_EXISTS, Reason.BLOB_NOT_FOUND,
            Reason.VERSION_TOO_OLD, Reason.NOT_PERMITTED, Reason.QUOTA_EXCEEDED, Reason.TOO_LARGE);

    /** @param names lead from the restored directory to the label's directory */
    private record Label(SnapshotInfo snapshot, List<FileName> names) {}

    private final BackupMount source;
    private final RestoreTarget target;
    private final SubtreeCopy files;
    private final EntryPath from;
    private final EntryPath to;
    private final List<Label> earlier = new ArrayList<>();
    /** The labels whose trees are part of the restored tree. */
    private final List<Label> current = new ArrayList<>();
    private final Map<String, List<Label>> omittedByReason = new LinkedHashMap<>();

    LabelCopy(BackupMount source, RestoreTarget target, SubtreeCopy files, EntryPath from, EntryPath to) {
        this.source = source;
        this.target = target;
        this.files = files;
        this.from = from;
        this.to = to;
    }

    /** Selects the labels, checks their blobs and reports the foreseeable omissions. It writes nothing. */
    void prepare(long top) {
        Set<Long> kept = target.find().filter(source::isOriginal).stream()
                .flatMap(mount -> target.namespace.snapshots(mount.name()).stream()).map(SnapshotInfo::readVersion)
                .collect(Collectors.toSet());
        List<SnapshotInfo> all = source.namespace().snapshots(source.name());
        Map<String, List<SnapshotInfo>> byLabel = all.stream().collect(Collectors.groupingBy(SnapshotInfo::label));
        for (SnapshotInfo snapshot : all.stream().sorted(Comparator.comparingLong(SnapshotInfo::readVersion))
                .toList()) {
            List<FileName> names = namesOf(snapshot, top);
            if (names == null || snapshot.readVersion() > source.version() || kept.contains(snapshot.readVersion())
                    || remainingMillis(snapshot) < 0) {
                continue;
            }
            Label label = new Label(snapshot, names);
            if (!SnapshotInfo.labelled(byLabel.getOrDefault(snapshot.label(), List.of()), snapshot.label())
                    .contains(snapshot)) {
                omit(label, "no label names it, and --as-of VERSION restores its files");
            } else if (isTaken(label)) {
                omit(label, "the label now names another version; retire it, or restore to another path with --to");
            } else {
                attempt(label, () -> select(label, top));
            }
        }
        report();
    }

    private void select(Label label, long top) {
        SnapshotInfo snapshot = label.snapshot;
        if (isUnchanged(label, top)) {
            current.add(label);
        } else if (!label.names.isEmpty()) {
            omit(label, "its directory has changed since; restore that directory by itself");
        } else if (!snapshot.isFixed() && snapshot.label().startsWith(SCHEDULED_PREFIX)) {
            omit(label, "a schedule has taken it, and --as-of LABEL restores its files");
        } else {
            files.prepareEarlier(tree(snapshot));
            earlier.add(label);
        }
    }

    private TreeRef tree(SnapshotInfo snapshot) {
        return new TreeRef(source.name(), snapshot.rootInode(), snapshot.readVersion());
    }

    /** Returns null if a snapshot is neither of a directory in the restored tree, nor a fixed snapshot of an earlier directory at its path. */
    private @Nullable List<FileName> namesOf(SnapshotInfo snapshot, long top) {
        SnapshotInfo.Fixed fixed = snapshot.fixed();
        return fixed != null && Arrays.equals(fixed.path().bytes(), from.bytes())
                ? List.of()
                : source.namesBetween(top, snapshot.rootInode());
    }

    private boolean isUnchanged(Label label, long top) {
        long directory = label.names.isEmpty() ? top : label.snapshot.rootInode();
        try (Rows<Difference> differences = source.namespace().diffTrees(tree(label.snapshot),
                new TreeRef(source.name(), directory, source.version()), _ -> {})) {
            return differences.next() == null;
        }
    }

    /** Returns whether creating a label would fail, or would move it away from a snapshot of the target. */
    private boolean isTaken(Label label) {
        EntryPath path = below(to, label.names);
        try {
            SnapshotInfo other = target.namespace.resolveVersion(target.mount, label.snapshot.label(), path).snapshot();
            return other != null
                    && (other.isFixed() || label.snapshot.isFixed() || other.rootInode() == target.namespace
                            .lookupPath(target.mount, path.bytes(), true, other.readVersion()).inode());
        } catch (NamespaceException e) {
            if (!Set.of(Reason.SNAPSHOT_NOT_FOUND, Reason.MOUNT_NOT_FOUND, Reason.NOT_FOUND).contains(e.reason())) {
                throw e;
            }
            return false;
        }
    }

    private static EntryPath below(EntryPath directory, List<FileName> names) {
        byte[] path = directory.withoutTrailingSlash().bytes();
        for (FileName name : names) {
            path = Bytes.concat(Bytes.concat(path, new byte[]{'/'}), name.bytes());
        }
        return EntryPath.of(path);
    }

    /** Copies the labels of earlier trees. The restored path must still be free. */
    void copyEarlier() {
        for (Label label : earlier) {
            attempt(label, () -> {
                long copy = files.writeEarlier(tree(label.snapshot));
                try {
                    create(label.snapshot, copy);
                } finally {
                    delete(copy);
                }
            });
        }
        report();
    }

    /** Labels the restored tree. */
    void copyCurrent() {
        for (Label label : current) {
            attempt(label, () -> create(label.snapshot,
                    target.namespace.lookupPath(target.mount, below(to, label.names).bytes(), false, 0).inode()));
        }
        report();
    }

    private void create(SnapshotInfo snapshot, long directory) {
        SnapshotInfo.Fixed fixed = snapshot.fixed();
        if (fixed != null) {
            target.namespace.createFixedSnapshot(target.mount, directory, snapshot.label(), fixed.message(),
                    fixed.author(), false);
        } else {
            target.namespace.snapshotSubtree(target.mount, directory, snapshot.label(),
                    snapshot.expiresAtMillis() == 0 ? 0 : Math.max(1, remainingMillis(snapshot)));
        }
    }

    /** Returns 0 for a snapshot that does not expire. */
    private static long remainingMillis(SnapshotInfo snapshot) {
        return snapshot.expiresAtMillis() == 0 ? 0 : snapshot.expiresAtMillis() - Clock.systemUTC().millis();
    }

    /** Deletes a copy permanently, because it would use up quota in the trash. */
    private void delete(long copy) {
        Namespace namespace = target.namespace;
        Entry entry = namespace.lookupInode(target.mount, copy, 0);
        namespace.apply(new Mutation.RemoveSubtree(target.mount, entry.parent(), entry.name()), null);
        try {
            Entry holder = namespace.lookupInode(target.mount, namespace.lookupInode(target.mount, copy, 0).parent(),
                    0);
            if (holder.parent() == Inodes.TRASH) {
                namespace.apply(new Mutation.RemoveSubtree(target.mount, Inodes.TRASH, holder.name()), null);
            }
        } catch (NamespaceException e) {
            // The trash is disabled, or cannot be emptied now. The copy then expires.
            if (!Set.of(Reason.NOT_FOUND, Reason.NOT_PERMITTED, Reason.OVERLOADED).contains(e.reason())) {
                throw e;
            }
        }
    }

    private void attempt(Label label, Runnable step) {
        try {
            step.run();
        } catch (NamespaceException e) {
            if (!REJECTIONS.contains(e.reason())) {
                throw e;
            }
            omit(label, String.valueOf(e.getMessage()));
        }
    }

    private void omit(Label label, String reason) {
        omittedByReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(label);
    }

    private void report() {
        omittedByReason.forEach((reason, labels) -> target.leftBehind(labels.size() + " "
                + OwnedKind.SNAPSHOT.noun(labels.size()) + " ("
                + labels.stream().limit(MAX_NAMED).map(this::describe).collect(Collectors.joining(", "))
                + (labels.size() > MAX_NAMED ? ", ...)" : ")"), reason));
        omittedByReason.clear();
    }

    private String describe(Label label) {
        SnapshotInfo snapshot = label.snapshot;
        return (snapshot.label().isEmpty() ? Long.toString(snapshot.readVersion()) : snapshot.label()) + " on "
                + below(from, label.names);
    }
}
