package io.nokv.fsmeta.exec.mount;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.Actor;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.exec.support.TopicCache;
import io.nokv.fsmeta.record.JournalKeys;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.history.SnapshotRecord;
import io.nokv.fsmeta.record.journal.JournalSettings;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.fsmeta.watch.FeedEvent;
import io.nokv.fsmeta.watch.FeedEvents;
import io.nokv.fsmeta.watch.JournalMark;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The mounts that have a journal, and the {@link JournalMark}s of the commits that concern them. A commit that starts a journal also rewrites the
 * mount's row, so every later change of that mount has validated its settings at a version that shows the journal. Thread-safe.
 */
public final class JournaledMounts {
    private static final long TOPIC = Topic.JOURNALS.of(Keys.SYSTEM_MOUNT);
    private static final byte[] REGISTRY = Keys.mountPrefix(Keys.SYSTEM_MOUNT);

    private final TxnRunner runner;
    private final TopicCache<Map<Long, JournalSettings>> cache;

    public JournaledMounts(TxnRunner runner) {
        this.runner = runner;
        this.cache = new TopicCache<>(runner, TOPIC);
    }

    /** Returns the settings of all journals by the numbers of their mounts. The view must have no uncommitted change of them. */
    public Map<Long, JournalSettings> at(View view) {
        return cache.get(view.version(), () -> read(view));
    }

    /** As {@link #at(View)}, at {@code version}, which is that of {@code txn} or a later one. */
    public Map<Long, JournalSettings> at(Txn txn, long version) {
        Map<Long, JournalSettings> cached = cache.at(version);
        return cached != null ? cached : at(version == txn.version() ? txn : runner.viewAt(version));
    }

    private static Map<Long, JournalSettings> read(View view) {
        Map<Long, JournalSettings> all = new TreeMap<>();
        byte[] prefix = JournalKeys.all(Keys.SYSTEM_MOUNT);
        try (View.Rows rows = view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                all.put(RowKey.parse(rows.key()).mount(),
                        NamespaceReads.decoded(rows.key(), rows.value(), JournalSettings::decode));
            }
        }
        return all;
    }

    /** Writes the settings of a journal, or deletes them if they are null. */
    public static void write(Txn txn, long mount, @Nullable JournalSettings settings) {
        if (settings == null) {
            txn.delete(JournalKeys.settings(mount));
        } else {
            txn.put(JournalKeys.settings(mount), settings.encode());
        }
        Topic.JOURNALS.announce(txn, Keys.SYSTEM_MOUNT);
        Topic.JOURNALS.announce(txn, mount);
    }

    /** Returns the name of the user of the current call, or the empty text. */
    public static String nameOf(@Nullable Actor actor) {
        return actor == null ? "" : Principals.name(actor.principal());
    }

    /** Marks a transaction that has changed users, quotas, snapshots or views. Call it last before the commit. */
    public void markSettings(Txn txn) {
        markSettings(txn, List.of());
    }

    /** Works like {@link #markSettings(Txn)} for a transaction that also has events. */
    public void markSettings(Txn txn, List<FeedEvent> events) {
        List<byte[]> keys = txn.isReadOnly()
                ? List.of()
                : txn.writtenSince(0).stream().filter(JournaledMounts::isRecorded).toList();
        if (keys.isEmpty()) {
            return;
        }
        txn.requireUnchanged(TOPIC, txn.version());
        Set<Long> owners = keys.stream().map(RowKey::group).collect(Collectors.toSet());
        List<Long> mounts = at(txn).keySet().stream()
                .filter(mount -> owners.contains(mount) || owners.contains(Keys.MOUNT_GROUP)).toList();
        if (!mounts.isEmpty()) {
            txn.annotate(new JournalMark(mounts, nameOf(CallContext.current().actor()), keys, "").toAnnotation(events),
                    Math.max(1, events.size()));
        } else if (!events.isEmpty()) {
            txn.annotate(FeedEvents.encode(events), events.size());
        }
    }

    private static boolean isRecorded(byte[] key) {
        return Bytes.startsWith(key, REGISTRY) && switch (RowKey.parse(key)) {
            case RowKey.User _,RowKey.Quota _,RowKey.View _ -> true;
            case RowKey.Snapshot snapshot -> snapshot.version() != SnapshotRecord.OWN_COMMIT;
            default -> false;
        };
    }
}
