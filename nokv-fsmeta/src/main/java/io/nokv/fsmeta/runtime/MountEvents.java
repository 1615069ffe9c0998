package io.nokv.fsmeta.runtime;

import io.nokv.base.codec.Bytes;
import io.nokv.control.regions.Boundary;
import io.nokv.control.regions.KeySpace;
import io.nokv.control.root.Fact;
import io.nokv.control.root.RootChange;
import io.nokv.control.root.RootEvent;
import io.nokv.control.root.RootLog;
import io.nokv.fsmeta.api.QuotaScope;
import io.nokv.fsmeta.api.SubtreeAuthority;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.record.settings.SettingsChange;
import io.nokv.fsmeta.record.usage.QuotaRecord;
import io.nokv.kv.client.RowReader;
import io.nokv.kv.percolator.Mutation;
import io.nokv.lsm.WriteBatch;
import io.nokv.lsm.WriteTicket;
import io.nokv.raft.region.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** Derives the root events of mounts, quotas, snapshots and authorities from the commits that write their rows, for one leadership of the root. Thread-safe. */
final class MountEvents implements KeySpace {
    private static final String NUMBER = ".number";
    private static final byte[] ROOT_PREFIX = Keys.mountPrefix(Keys.SYSTEM_MOUNT);

    private final RootLog log;
    private final NavigableMap<Long, String> names = new ConcurrentSkipListMap<>();

    MountEvents(RootLog log) {
        this.log = log;
    }

    /** Returns the names of the mounts in a checkpoint of the root log, by number. */
    static NavigableMap<Long, String> namesIn(List<RootEvent> checkpoint) {
        NavigableMap<Long, String> found = new TreeMap<>();
        for (RootEvent event : checkpoint) {
            String number = event.fact().attributes().get(NUMBER);
            if (event.fact().kind() == Fact.Kind.MOUNT && number != null) {
                found.put(Long.valueOf(number), event.fact().subject());
            }
        }
        return found;
    }

    /**
     * Reads the root's rows and records what the log lacks: everything after a server has become a cluster, or after a recovery. The events of a mount
     * whose rows are not converted yet stay as they are. Waits.
     */
    void load(RowReader root) {
        List<SettingsChange> rows = new ArrayList<>();
        try (RowReader.Rows scan = root.scan(Keys.mountPrefix(Keys.SYSTEM_MOUNT),
                Keys.mountPrefix(Keys.SYSTEM_MOUNT + 1), false)) {
            while (scan.next()) {
                SettingsChange row = SettingsChange.of(scan.key(), scan.value());
                if (row != null) {
                    rows.add(row);
                }
            }
        }
        RootChange change = new RootChange();
        Set<String> complete = describe(rows, change);
        for (Fact.Kind kind : List.of(Fact.Kind.QUOTA, Fact.Kind.SNAPSHOT)) {
            change.removeOthers(kind, subject -> complete.contains(mountOf(subject)));
        }
        log.writeInBatches(change);
        names.putAll(registered(rows));
    }

    /** Returns whether a commit writes a row of the root's own, and so may have events. */
    static boolean concern(List<Mutation> mutations) {
        for (Mutation mutation : mutations) {
            if (Bytes.startsWith(mutation.key(), ROOT_PREFIX)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Submits the batch of a commit together with its events.
     *
     * @param onNewMount runs if the commit registers a mount
     */
    WriteTicket submit(WriteBatch batch, List<Mutation> mutations, Runnable onNewMount) {
        List<SettingsChange> rows = mutations.stream().map(MountEvents::settingsChange).filter(Objects::nonNull)
                .toList();
        RootChange change = new RootChange();
        describe(rows, change);
        WriteTicket ticket = log.submit(batch, change);
        Map<Long, String> added = registered(rows);
        if (!added.isEmpty()) {
            names.putAll(added);
            onNewMount.run();
        }
        return ticket;
    }

    private static @Nullable SettingsChange settingsChange(Mutation mutation) {
        return switch (mutation) {
            case Mutation.Put put -> SettingsChange.of(put.key(), put.value());
            case Mutation.Insert insert -> SettingsChange.of(insert.key(), insert.value());
            case Mutation.Delete delete -> SettingsChange.of(delete.key(), null);
            default -> null;
        };
    }

    /** Returns the names of the mounts that {@code rows} register, by number. */
    private static Map<Long, String> registered(List<SettingsChange> rows) {
        Map<Long, String> added = new TreeMap<>();
        for (SettingsChange row : rows) {
            if (row instanceof SettingsChange.Registered(String name, long mount)) {
                added.put(mount, name);
            }
        }
        return added;
    }

    /** Adds the facts of {@code rows} to {@code change}. Returns the names of the mounts whose own row is among them. */
    private Set<String> describe(List<SettingsChange> rows, RootChange change) {
        Map<Long, String> added = registered(rows);
        Set<String> rewritten = new HashSet<>();
        for (SettingsChange row : rows) {
            String name = added.getOrDefault(row.mount(), names.getOrDefault(row.mount(), "#" + row.mount()));
            if (row instanceof SettingsChange.MountChanged(long mount, MountRecord record)) {
                rewritten.add(name);
                describe(name, mount, record, change);
            } else if (row instanceof SettingsChange.QuotaChanged quota) {
                describe(name + ":" + scope(quota.scope()), quota.record(), change);
            } else if (row instanceof SettingsChange.SnapshotChanged snapshot) {
                describe(name + ":" + snapshot.root() + "@" + snapshot.version(), snapshot.record(), change);
            }
        }
        if (!rewritten.isEmpty()) {
            change.removeOthers(Fact.Kind.AUTHORITY, subject -> rewritten.contains(mountOf(subject)));
        }
        return rewritten;
    }

    private static void describe(String name, long mount, MountRecord record, RootChange change) {
        change.put(Fact.of(Fact.Kind.MOUNT, name, 0).with("state", record.purged() ? "PURGED" : record.state())
                .with(NUMBER, mount));
        for (SubtreeAuthority authority : record.authorities()) {
            change.put(Fact.of(Fact.Kind.AUTHORITY, name + ":" + authority.directory(), 0)
                    .with("owner", authority.owner()).with("era", authority.era())
                    .with("successor", authority.successor()));
        }
    }

    private static void describe(String subject, @Nullable QuotaRecord quota, RootChange change) {
        if (quota == null) {
            change.remove(Fact.Kind.QUOTA, subject);
        } else {
            change.put(Fact.of(Fact.Kind.QUOTA, subject, 0).with("limit_bytes", quota.limitBytes())
                    .with("limit_inodes", quota.limitInodes()));
        }
    }

    private static void describe(String subject, @Nullable SnapshotRecord snapshot, RootChange change) {
        if (snapshot == null) {
            change.remove(Fact.Kind.SNAPSHOT, subject);
        } else {
            change.put(Fact.of(Fact.Kind.SNAPSHOT, subject, 0).with("label", snapshot.label()));
        }
    }

    private static String scope(long scope) {
        return QuotaScope.isOwner(scope)
                ? (QuotaScope.isUser(scope) ? "uid=" : "gid=") + QuotaScope.owner(scope)
                : Long.toString(scope);
    }

    private static String mountOf(String subject) {
        return subject.substring(0, subject.indexOf(':'));
    }

    /** Returns the names of all mounts by number. */
    NavigableMap<Long, String> names() {
        return Collections.unmodifiableNavigableMap(names);
    }

    @Override
    public Boundary dataStart() {
        return KeyPosition.DATA_START;
    }

    @Override
    public boolean startsMount(Boundary key) {
        return KeyPosition.of(key).group() == KeyPosition.MOUNT_START;
    }

    @Override
    public String firstMount(KeyRange range) {
        Map.Entry<Long, String> first = KeyPosition.mountsIn(range, names).firstEntry();
        return first == null ? "" : first.getValue();
    }
}
