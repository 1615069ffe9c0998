package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.DetachedObject;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.OwnedKind;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.SnapshotSchedule;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.api.Users;
import io.nokv.fsmeta.exec.mount.RecordedPaths;
import io.nokv.fsmeta.exec.mount.SourceTable;
import io.nokv.fsmeta.exec.quota.Quotas;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.RowPrefetch;
import io.nokv.fsmeta.exec.read.SettingsRows;
import io.nokv.fsmeta.exec.snapshot.SnapshotSchedules;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.txn.TxnRunner;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The search for grants, quotas, schedules and sources whose directories were removed. Thread-safe. */
record DetachedObjects(TxnRunner runner, Attempts attempts, Users users, Quotas quotas, SnapshotSchedules schedules) {
    /** @param name the grantee of a grant, and otherwise empty */
    private record Id(OwnedKind kind, long directory, String name) {}

    List<DetachedObject> list(NamespaceReads reads) {
        Map<Id, String> stored = stored(reads);
        Set<Long> removed = removed(reads, stored.keySet().stream().map(Id::directory).distinct().toList());
        Map<Id, String> detached = new TreeMap<>(
                Comparator.comparing(Id::kind).thenComparingLong(Id::directory).thenComparing(Id::name));
        stored.forEach((id, details) -> {
            if (removed.contains(id.directory)) {
                detached.put(id, details);
            }
        });
        for (OwnedKind kind : List.of(OwnedKind.QUOTA, OwnedKind.SOURCE)) {
            new RecordedPaths(reads, kind).ended()
                    .forEach((directory, record) -> detached.put(new Id(kind, directory, ""), record.details()));
        }
        return detached.entrySet().stream().map(one -> describe(reads, one.getKey(), one.getValue(), stored.keySet()))
                .toList();
    }

    /** Returns the details of all objects that have rows of their own. */
    private Map<Id, String> stored(NamespaceReads reads) {
        Map<Id, String> all = new LinkedHashMap<>();
        for (User user : users.all()) {
            user.grants().stream().filter(grant -> grant.mount().equals(reads.mountName))
                    .forEach(grant -> all.put(new Id(OwnedKind.GRANT, grant.directory(), user.name()), user.name()));
        }
        SettingsRows.quotas(reads.view, reads.mount)
                .forEach((scope, quota) -> all.put(new Id(OwnedKind.QUOTA, scope, ""), quota.describe()));
        for (SnapshotSchedule one : schedules.list(reads)) {
            all.put(new Id(OwnedKind.SCHEDULE, one.rootInode(), ""),
                    "hourly=" + one.hourly() + " daily=" + one.daily() + " weekly=" + one.weekly());
        }
        SourceTable.rows(reads)
                .forEach((directory, source) -> all.put(new Id(OwnedKind.SOURCE, directory, ""), source.address));
        all.keySet().removeIf(id -> !RecordedPaths.isRemovable(id.directory));
        return all;
    }

    private static Set<Long> removed(NamespaceReads reads, List<Long> directories) {
        Set<Long> removed = new HashSet<>();
        int batchSize = RowPrefetch.batchSize(reads);
        for (int from = 0; from < directories.size(); from += batchSize) {
            List<Long> batch = directories.subList(from, Math.min(directories.size(), from + batchSize));
            RowPrefetch rows = new RowPrefetch(reads).ancestors(true);
            batch.forEach(rows::inode);
            rows.run();
            batch.stream().filter(one -> reads.inode(one) == null || reads.rootOf(one) != Namespace.ROOT_INODE)
                    .forEach(removed::add);
        }
        return removed;
    }

    private DetachedObject describe(NamespaceReads reads, Id id, String details, Set<Id> stored) {
        List<String> paths = new RecordedPaths(reads, id.kind).paths(id.directory, id.name);
        for (String path : paths) {
            long now = RecordedPaths.directoryAt(reads, path);
            if (now != 0 && !stored.contains(new Id(id.kind, now, id.name))) {
                return new DetachedObject(reads.mountName, id.kind, id.directory,
                        Stream.concat(Stream.of(path), paths.stream()).distinct().toList(), details, now);
            }
        }
        return new DetachedObject(reads.mountName, id.kind, id.directory, paths, details, 0);
    }

    /** Drops each object in a transaction of its own. Grants are left to REVOKE. */
    List<DetachedObject> drop(NamespaceReads reads, long directory) {
        List<DetachedObject> found = list(reads).stream()
                .filter(one -> one.directory() == directory && one.kind() != OwnedKind.GRANT).toList();
        if (found.isEmpty()) {
            throw new NamespaceException(Reason.NOT_FOUND, "directory " + directory + " of mount " + reads.mountName
                    + " has no detached quota, schedule or source; see DETACHED(), and remove a grant with REVOKE");
        }
        for (DetachedObject one : found) {
            if (one.kind() == OwnedKind.SCHEDULE) {
                schedules.set(reads.mountName, directory, 0, 0, 0);
            } else if (one.kind() == OwnedKind.QUOTA
                    && SettingsRows.quota(reads.view, reads.mount, directory) != null) {
                quotas.set(reads.mountName, directory, 0, 0);
            } else {
                attempts.run(txn -> {
                    if (one.kind() == OwnedKind.SOURCE) {
                        SourceTable.deleteDetached(txn, new NamespaceReads(txn, reads.mount, reads.mountName),
                                directory);
                    }
                    RecordedPaths.delete(txn, reads.mount, one.kind(), directory, "");
                    return one;
                });
            }
        }
        return found;
    }
}
