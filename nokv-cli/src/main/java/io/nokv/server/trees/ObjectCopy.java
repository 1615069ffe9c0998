package io.nokv.server.trees;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Grant;
import io.nokv.fsmeta.api.MountRestore;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.OwnedObjects;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.server.backup.BackupMount;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The treatment of each {@link OwnedKind} in a partial restore: an object is copied, or a warning names it.
 *
 * @param top the restored directory in the backup
 * @param isWhole whether the root of a mount is restored as the root of a mount
 * @param copiesLabels whether a {@link LabelCopy} handles the snapshots
 */
record ObjectCopy(BackupMount source, RestoreTarget target, long top, boolean isWhole, boolean withGrants,
        boolean copiesLabels) {
    static final String MAY_BE_REVOKED = "it was dropped after the snapshot, so they may have been revoked; grant access again, or restore with --with-grants";
    /** The failures that concern only one object. */
    private static final Set<Reason> REJECTIONS = Set.of(Reason.ALREADY_EXISTS, Reason.TOO_LARGE, Reason.NOT_FOUND,
            Reason.NOT_PERMITTED, Reason.UNSUPPORTED);

    /** Names the objects that the restore will not copy. */
    void reportOmitted() {
        for (OwnedObjects owned : source.owned(top)) {
            String reason = reasonToOmit(owned.kind());
            if (reason != null) {
                target.leftBehind(owned.describe(), reason);
            }
        }
    }

    private @Nullable String reasonToOmit(OwnedKind kind) {
        return switch (kind) {
            // SubtreeCopy and BlobTransfer copy these.
            case QUOTA, STORAGE -> null;
            case SCHEDULE, OWNER_QUOTA, INDEX, VIEW, TABLE_SETTING ->
                isWhole ? null : "only the restore of a whole mount copies this kind";
            case TABLE -> isWhole ? null : "tables were not restored because of --to; omit it, or use --table";
            case GRANT -> withGrants ? null : "grant access again, or restore with --with-grants";
            case SNAPSHOT -> copiesLabels
                    ? null
                    : "only the restore of a directory other than the root copies labels, and --as-of LABEL selects"
                            + " the files of one";
            case DRAFT -> "a draft becomes a plain directory, which cannot be merged";
            case JOURNAL, CONSUMER -> "the copy has no history of changes";
            case SOURCE -> "start nokv import --follow for the copy";
            case AUTHORITY -> "its owner must acquire it again";
            case TRASH -> "restore an entry with --path /.trash/NAME and --to";
        };
    }

    /** Copies all objects but the tables and the schedules. {@code copy} is the restored directory. */
    void copySettings(long copy, List<StoredView> views) {
        if (isWhole) {
            views.forEach(this::copy);
            source.indexes().forEach(this::copy);
            source.quotas().forEach((scope, quota) -> {
                if (QuotaScope.isOwner(scope)) {
                    attempt("the quota " + QuotaScope.describe(scope),
                            () -> target.namespace.setQuota(target.mount, scope, quota.limitBytes(),
                                    quota.limitInodes()));
                }
            });
        }
        // The grants are the backup's latest, so that an old snapshot does not undo a revocation.
        for (User user : withGrants ? source.namespace().users().all() : List.<User>of()) {
            for (Grant grant : user.grants()) {
                if (grant.mount().equals(source.name())) {
                    attach("the grant for " + user.name(), grant.directory(), copy,
                            directory -> new MountRestore.AddGrant(directory, user.name(), grant.privilege()));
                }
            }
        }
    }

    /** Copies the schedules of a whole mount. It must be complete, because they take their first snapshots at once. */
    void copySchedules() {
        source.schedules()
                .forEach((root, schedule) -> attach("the snapshot schedule", root, Namespace.ROOT_INODE, directory -> {
                    String owner = source.ownerName(schedule.owner());
                    if (owner.isEmpty() && schedule.owner() != Principals.NO_ID) {
                        throw new NamespaceException(Reason.NOT_FOUND, "its owner was dropped");
                    }
                    return new MountRestore.AddSchedule(directory, schedule.hourly(), schedule.daily(),
                            schedule.weekly(), owner);
                }));
    }

    private void copy(StoredView view) {
        StoredView latest = source.namespace().storedViews().find(source.name(), view.name());
        List<Long> readers = view.readers().stream()
                .filter(id -> latest == null ? withGrants : latest.readers().contains(id)).toList();
        // An owner can read a view and grant it, so an old snapshot must not give it back either.
        long owner = latest != null ? latest.owner() : withGrants ? view.owner() : Principals.NO_ID;
        if (latest == null && (readers.size() < view.readers().size() || owner != view.owner())) {
            target.leftBehind("the owner and the grants of view " + view.name(), MAY_BE_REVOKED);
        }
        attempt("view " + view.name(),
                () -> target.send(new MountRestore.AddView(view.name(), view.query(), view.columns(),
                        source.ownerName(owner),
                        readers.stream().flatMap(source::granteeName).toList())));
    }

    private void copy(MountRecord.Index index) {
        attempt("index " + index.name(), index.isOnColumns()
                ? () -> target.send(new MountRestore.AddIndex(index.name(), index.table(), index.keys()))
                : () -> target.namespace.createIndex(target.mount, index.name(), index.attribute()));
    }

    /** Runs a step for the copy of a directory, if the directory is in the restored tree. */
    private void attach(String object, long directory, long copy, LongFunction<MountRestore> step) {
        List<FileName> names = source.namesBetween(top, directory);
        if (names != null) {
            attempt(object + " on /" + String.join("/", names.stream().map(FileName::escaped).toList()), () -> {
                long at = copy;
                for (FileName name : names) {
                    at = target.namespace.lookup(target.mount, at, name, 0).inode();
                }
                target.send(step.apply(at));
            });
        } else if (top == Namespace.ROOT_INODE) {
            target.leftBehind(object + " on directory " + directory, "that directory is not in the restored tree");
        }
    }

    private void attempt(String object, Runnable creation) {
        try {
            creation.run();
        } catch (NamespaceException e) {
            if (!REJECTIONS.contains(e.reason())) {
                throw e;
            }
            target.leftBehind(object, String.valueOf(e.getMessage()));
        }
    }
}
