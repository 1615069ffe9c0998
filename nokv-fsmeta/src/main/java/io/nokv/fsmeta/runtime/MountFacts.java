package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.control.root.Fact;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.MountRecord;
import io.nokv.fsmeta.record.QuotaRecord;
import io.nokv.fsmeta.record.RegistryRecord;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.RowKind;
import io.nokv.fsmeta.record.SnapshotRecord;
import io.nokv.fsmeta.txn.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The settings of a mount as the root log mirrors them. It reads their rows alone, and so counts no usage. */
public final class MountFacts {
    public static final Set<Fact.Kind> KINDS = Collections
            .unmodifiableSet(EnumSet.of(Fact.Kind.MOUNT, Fact.Kind.QUOTA, Fact.Kind.SNAPSHOT, Fact.Kind.AUTHORITY));

    private MountFacts() {}

    /** The numbers of all mounts, by name. @param first of the first region */
    public static SortedMap<String, Long> mounts(View first) {
        SortedMap<String, Long> mounts = new TreeMap<>();
        scan(first, Keys.SYSTEM_MOUNT, RowKind.MOUNT,
                (key, value) -> mounts.put(((RowKey.Registry) key).name(), RegistryRecord.decode(value).mount()));
        return mounts;
    }

    /** Of all {@code mounts}. OVERLOADED when none of {@code views} has one, as during a split. */
    public static List<Fact> of(List<View> views, SortedMap<String, Long> mounts) {
        List<Fact> facts = new ArrayList<>();
        mounts.forEach((name, mount) -> facts.addAll(of(
                views.stream().filter(view -> view.covers(Keys.mountPrefix(mount))).findFirst().orElseThrow(
                        () -> new NokvException(FailureCode.OVERLOADED, "no region here has mount " + name)),
                name, mount)));
        return facts;
    }

    /** Empty while the mount has a name and no row yet. */
    private static List<Fact> of(View view, String name, long mount) {
        List<Fact> facts = new ArrayList<>();
        byte[] row = view.get(Keys.mount(mount));
        if (row == null) {
            return facts;
        }
        MountRecord record = MountRecord.decode(row);
        facts.add(Fact.of(Fact.Kind.MOUNT, name, 0).with("state", record.purged() ? "PURGED" : record.state()));
        for (SubtreeAuthority authority : record.authorities()) {
            facts.add(Fact.of(Fact.Kind.AUTHORITY, name + ":" + authority.directory(), 0)
                    .with("owner", authority.owner()).with("era", authority.era())
                    .with("successor", authority.successor()));
        }
        scan(view, mount, RowKind.QUOTA, (key, value) -> {
            QuotaRecord quota = QuotaRecord.decode(value);
            facts.add(Fact.of(Fact.Kind.QUOTA, name + ":" + scope(((RowKey.Quota) key).scope()), 0)
                    .with("limit_bytes", quota.limitBytes()).with("limit_inodes", quota.limitInodes()));
        });
        scan(view, mount, RowKind.SNAPSHOT, (key, value) -> {
            RowKey.Snapshot snapshot = (RowKey.Snapshot) key;
            facts.add(Fact.of(Fact.Kind.SNAPSHOT, name + ":" + snapshot.root() + "@" + snapshot.version(), 0)
                    .with("label", SnapshotRecord.decode(value).label()));
        });
        return facts;
    }

    private static String scope(long scope) {
        return QuotaScope.isOwner(scope)
                ? (QuotaScope.isUser(scope) ? "uid=" : "gid=") + QuotaScope.owner(scope)
                : Long.toString(scope);
    }

    private static void scan(View view, long mount, RowKind kind, BiConsumer<RowKey, byte[]> each) {
        try (View.Rows rows = view.scan(Keys.settings(mount, kind), Bytes.prefixEnd(Keys.settings(mount, kind)),
                false)) {
            while (rows.next()) {
                each.accept(RowKey.parse(rows.key()), rows.value());
            }
        }
    }
}
