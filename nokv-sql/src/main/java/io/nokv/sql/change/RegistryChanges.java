package io.nokv.sql.change;

import io.nokv.fsmeta.api.KnownPaths;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.Change;
import java.util.Locale;

/**
 * Changes of mounts and quotas, and the end of sessions. Each row takes effect by itself and at once: the registry is not part of transactions,
 * so a statement that fails half-way has done the rows before. A quota changes only if it still has the limits that the statement has read.
 */
final class RegistryChanges {
    private final Change change;
    private final ChangeRows rows;
    private final LocalNamespace namespace;
    private final String defaultMount;
    private final QuotaProgress progress;
    /** Whether the statement updates a row instead of inserting it, if the row exists. */
    private final boolean insertsOrUpdates;
    private long count;

    RegistryChanges(Change change, ChangeRows rows, LocalNamespace namespace, String defaultMount,
            QuotaProgress progress, boolean insertsOrUpdates) {
        this.change = change;
        this.rows = rows;
        this.namespace = namespace;
        this.defaultMount = defaultMount;
        this.progress = progress;
        this.insertsOrUpdates = insertsOrUpdates;
    }

    long apply() {
        rows.forEachEffect(row -> {
            count++;
            switch (change.table()) {
                case MOUNTS -> mount(row);
                case QUOTAS, OWNER_QUOTAS -> quota(row);
                case JOURNALS, CONSUMERS -> ofJournal(row);
                case SET_ASIDE_CHANGES ->
                    new JournalChanges(change, rows, namespace.journals(), defaultMount).setAside(row);
                case CHANGES -> throw new AssertionError(change.table());
                case SESSIONS ->
                    namespace.destroySession((String) rows.known(row, "mount"), rows.knownLong(row, "session"));
                case DENTRIES, INODES, ENTRIES, FILES, XATTRS, CONTENTS, EXTENTS, INDEXES, SNAPSHOTS, OPEN_FILES, LOCKS,
                        SUBTREES, SOURCES, IMPORTS, UNREAD_DIRECTORIES, KEPT_ATTRIBUTES ->
                    throw new AssertionError(change.table());
            }
        });
        return count;
    }

    /** Skips a row whose key exists under ON CONFLICT DO NOTHING, and otherwise fails with 23505. */
    private void conflict(String message) {
        if (!change.skipsConflicts()) {
            throw SqlState.ALREADY_EXISTS.failure(message);
        }
        count--;
    }

    private void ofJournal(Object[] row) {
        JournalChanges journals = new JournalChanges(change, rows, namespace.journals(), defaultMount);
        String taken = change.table() == NamespaceTable.JOURNALS ? journals.journal(row) : journals.consumer(row);
        if (taken != null) {
            conflict(taken);
        }
    }

    private void mount(Object[] row) {
        switch (change.verb()) {
            case INSERT -> {
                String name = (String) rows.required(row, "mount");
                if (namespace.mounts().stream().anyMatch(m -> m.name().equals(name))) {
                    conflict("mount " + name + " is already registered");
                    return;
                }
                namespace.registerMount(name);
            }
            case UPDATE -> {
                String name = (String) rows.known(row, "mount");
                String wanted = String.valueOf(rows.givenNotNull(row, "state")).toUpperCase(Locale.ROOT);
                if (wanted.equals(Mount.State.RETIRED.name())) {
                    namespace.retireMount(name);
                } else if (!wanted.equals(rows.known(row, "state"))) {
                    throw SqlState.INVALID_PARAMETER.failure("cannot change the state of mount " + name + " to "
                            + wanted + "; the only allowed change is to RETIRED, which is permanent");
                }
            }
            case DELETE -> namespace.retireMount((String) rows.known(row, "mount"));
        }
    }

    private void quota(Object[] row) {
        Quota read = change.verb() == Change.Verb.INSERT
                ? new Quota(rows.givenMount(row, defaultMount), givenScope(row), 0, 0, 0, 0)
                : new Quota((String) rows.known(row, "mount"), knownScope(row), rows.knownLong(row, "limit_bytes"),
                        rows.knownLong(row, "limit_inodes"), 0, 0);
        if (progress.wasChangedEarlier(read)) {
            count--;
            return;
        }
        boolean deletes = change.verb() == Change.Verb.DELETE;
        if (namespace.compareAndSetQuota(read, deletes ? 0 : limit(row, "limit_bytes", read.limitBytes()),
                deletes ? 0 : limit(row, "limit_inodes", read.limitInodes()))) {
            progress.changed(read);
        } else if (change.verb() == Change.Verb.INSERT && !insertsOrUpdates) {
            conflict("mount " + read.mount() + " already has a quota "
                    + KnownPaths.of(namespace, read.mount()).quota(read.scope()));
        } else {
            throw SqlState.CONFLICT.failure("conflict with a concurrent change of the quota "
                    + KnownPaths.of(namespace, read.mount()).quota(read.scope()) + " in mount " + read.mount());
        }
    }

    private long knownScope(Object[] row) {
        return change.table() == NamespaceTable.OWNER_QUOTAS
                ? owner((String) rows.known(row, "owner"), rows.knownLong(row, "id"))
                : rows.knownLong(row, "scope");
    }

    private long givenScope(Object[] row) {
        if (change.table() == NamespaceTable.OWNER_QUOTAS) {
            return owner((String) rows.required(row, "owner"), ((Number) rows.required(row, "id")).longValue());
        }
        Object scope = rows.givenNotNull(row, "scope");
        return scope == null ? Namespace.ROOT_INODE : ((Number) scope).longValue();
    }

    private static long owner(String kind, long id) {
        if (id >>> Integer.SIZE != 0) {
            throw SqlState.INVALID_PARAMETER.failure("a uid or gid must be between 0 and 4294967295, not " + id);
        }
        return switch (kind.toUpperCase(Locale.ROOT)) {
            case "USER" -> QuotaScope.ofUser((int) id);
            case "GROUP" -> QuotaScope.ofGroup((int) id);
            default -> throw SqlState.INVALID_PARAMETER.failure("the owner kind must be USER or GROUP, not " + kind);
        };
    }

    private long limit(Object[] row, String column, long otherwise) {
        Object value = rows.given(row, column);
        long limit = value == null ? rows.gives(column) ? 0 : otherwise : ((Number) value).longValue();
        if (limit < 0) {
            throw SqlState.INVALID_PARAMETER.failure(column + " must not be negative: " + limit);
        }
        return limit;
    }
}
