package io.nokv.fsmeta.exec.journal;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.AccessKey;
import io.nokv.fsmeta.api.Identity;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalEntry.Kind;
import io.nokv.fsmeta.api.Privilege;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.StoredView;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.record.settings.UserRecord;
import io.nokv.fsmeta.record.table.ViewRecord;
import io.nokv.fsmeta.record.usage.QuotaRecord;
import io.nokv.fsmeta.txn.View;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Turns the rows of users, quotas, snapshots and views before and after a commit into changes. It copies named fields only, and never a verifier. */
record SettingsResolver(LoggedCommit commit, Consumer<JournalEntry> out) {
    void resolve(byte[] key) {
        RowKey row = RowKey.parse(key);
        if (!(row instanceof RowKey.User) && row.mount() != commit.after().mount) {
            return;
        }
        byte[] before = commit.before().view.get(key);
        byte[] after = commit.after().view.get(key);
        if (Arrays.equals(before, after)) {
            return;
        }
        switch (row) {
            case RowKey.User user ->
                user(user.name(), decode(before, UserRecord::decode), decode(after, UserRecord::decode));
            case RowKey.Quota quota ->
                quota(quota.scope(), decode(before, QuotaRecord::decode), decode(after, QuotaRecord::decode));
            case RowKey.Snapshot snapshot when before == null || after == null ->
                emit(after == null ? Kind.DROP_SNAPSHOT : Kind.CREATE_SNAPSHOT, snapshot.root(),
                        Map.of("label", SnapshotRecord.decode(after == null ? before : after).label(), "read_version",
                                Long.toString(snapshot.version())));
            case RowKey.View view -> compare(readers(view.name(), before), readers(view.name(), after),
                    (kind, id) -> emit(kind, 0, Map.of("grantee", nameOf(id), "view", view.name())));
            default -> {}
        }
    }

    private static <T> @Nullable T decode(byte @Nullable [] value, Function<byte[], T> decoder) {
        return value == null ? null : decoder.apply(value);
    }

    private void user(String name, @Nullable UserRecord before, @Nullable UserRecord after) {
        if (after == null) {
            emit(Kind.DROP_USER, 0, Map.of("user", name));
            return;
        }
        Map<String, String> details = new TreeMap<>(describe(after));
        boolean changesRights = false;
        if (before != null) {
            details.entrySet().removeAll(describe(before).entrySet());
            List.copyOf(details.keySet()).forEach(field -> details.put("old_" + field, describe(before).get(field)));
            if (!before.verifier().equals(after.verifier())) {
                details.put("password", "changed");
            }
            changesRights = !before.grants().equals(after.grants()) || !before.memberOf().equals(after.memberOf());
        }
        if (!details.isEmpty() || !changesRights) {
            details.put("user", name);
            emit(before == null ? Kind.CREATE_USER : Kind.ALTER_USER, 0, details);
        }
        compare(before == null ? List.of() : before.memberOf(), after.memberOf(),
                (kind, role) -> emit(kind, 0, Map.of("grantee", name, "role", role)));
        compare(before == null ? List.of() : before.grantsInForce(), after.grantsInForce(), (kind, grant) -> {
            if (grant.mount() == commit.after().mount) {
                emit(kind, grant.directory(),
                        Map.of("grantee", name, "privilege", grant.privilege() == Privilege.READ ? "SELECT" : "ALL"));
            }
        });
    }

    private static Map<String, String> describe(UserRecord user) {
        Identity who = user.identity();
        return Map.of("superuser", Boolean.toString(user.administrator()), "login", Boolean.toString(user.login()),
                "uid", who == null ? "" : Integer.toUnsignedString(who.uid()), "gid",
                who == null ? "" : Integer.toUnsignedString(who.gid()), "gids",
                who == null
                        ? ""
                        : who.groups().stream().sorted().map(Integer::toUnsignedString)
                                .collect(Collectors.joining(",")),
                "access_keys",
                user.accessKeys().stream().map(AccessKey::id).collect(Collectors.joining(",")));
    }

    /** Reports each lost element as a REVOKE, and each new one as a GRANT. */
    private static <T> void compare(List<T> before, List<T> after, BiConsumer<Kind, T> change) {
        Set<T> was = new HashSet<>(before);
        Set<T> is = new HashSet<>(after);
        before.stream().filter(each -> !is.contains(each)).forEach(each -> change.accept(Kind.REVOKE, each));
        after.stream().filter(each -> !was.contains(each)).forEach(each -> change.accept(Kind.GRANT, each));
    }

    private static List<Long> readers(String view, byte @Nullable [] row) {
        return row == null ? List.of() : ViewRecord.decode(view, row).readers();
    }

    /** Returns the name of a user, or the id of one who has been dropped. */
    private String nameOf(long id) {
        if (id == StoredView.PUBLIC) {
            return "public";
        }
        try (View.Rows rows = commit.after().view.scan(Keys.userPrefix(), Bytes.prefixEnd(Keys.userPrefix()), false)) {
            while (rows.next()) {
                String name = ((RowKey.User) RowKey.parse(rows.key())).name();
                if (User.idOf(name, UserRecord.decode(rows.value()).createdAtMillis()) == id) {
                    return name;
                }
            }
        }
        return Long.toString(id);
    }

    private void quota(long scope, @Nullable QuotaRecord before, @Nullable QuotaRecord after) {
        if (before != null && after != null && before.limitBytes() == after.limitBytes()
                && before.limitInodes() == after.limitInodes()) {
            return;
        }
        Map<String, String> details = new TreeMap<>();
        addLimits("old_", before, details);
        addLimits("", after, details);
        if (QuotaScope.isOwner(scope)) {
            details.put(QuotaScope.isUser(scope) ? "uid" : "gid", Long.toString(QuotaScope.owner(scope)));
        }
        emit(after == null ? Kind.DROP_QUOTA : Kind.SET_QUOTA, QuotaScope.isOwner(scope) ? 0 : scope, details);
    }

    private static void addLimits(String prefix, @Nullable QuotaRecord quota, Map<String, String> details) {
        if (quota != null) {
            details.put(prefix + "limit_bytes", Long.toString(quota.limitBytes()));
            details.put(prefix + "limit_inodes", Long.toString(quota.limitInodes()));
        }
    }

    private void emit(Kind kind, long directory, Map<String, String> details) {
        NamespaceReads reads = kind == Kind.DROP_QUOTA ? commit.before() : commit.after();
        byte[] path = reads.directory(directory) == null || reads.rootOf(directory) == Inodes.RECLAIMED
                ? null
                : reads.pathOf(directory);
        out.accept(commit.change(kind, directory,
                path == null || path.length > JournalEntry.Place.MAX_PATH_BYTES
                        ? null
                        : new JournalEntry.Place(path, List.of()),
                details));
    }
}
