package io.nokv.sim.cluster;

import static io.nokv.sim.store.StoreRulebook.rule;

import io.nokv.base.codec.CounterRecord;
import io.nokv.control.time.Timestamp;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.store.StoredRow;
import io.nokv.kv.store.WriteSet;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Everything that clients of the key-value store have sent and received. Each transaction writes a marker row of its own, so one final scan
 * tells which ones committed, and when. Replaying those in timestamp order gives the exact result that every read must have had.
 */
final class KvHistory {
    /** A transaction that was handed to the store. */
    static final class Transaction {
        final int id;
        final String marker;
        final WriteSet writes;
        /** The highest version that any client had received before the commit began. */
        final Timestamp after;
        /** Null unless it was acknowledged. */
        Timestamp acknowledged;
        /** Null unless the client was told that it changed nothing. */
        String failure;

        Transaction(int id, String marker, WriteSet writes, Timestamp after) {
            this.id = id;
            this.marker = marker;
            this.writes = writes;
            this.after = after;
        }

        @Override
        public String toString() {
            return "transaction " + id + " of " + writes.mutations().stream()
                    .map(mutation -> mutation.getClass().getSimpleName() + " " + text(mutation.key())).toList();
        }
    }

    /** A row as text; null stands for no row. */
    private record Version(String value, Timestamp commitTs) {
        static Version of(StoredRow row) {
            return row == null ? null : new Version(Arrays.toString(row.value()), row.commitTs());
        }
    }

    private record Read(String rule, String how, Timestamp at, Predicate<String> covers, Map<String, StoredRow> rows) {}

    private record Changes(Timestamp after, Timestamp last, List<Map.Entry<Timestamp, Integer>> commits) {}

    private record ChangedKeys(Timestamp after, Timestamp last, List<String> keys) {}

    private record Mark(long topic, Timestamp mark, Timestamp at) {}

    private final List<Transaction> transactions = new ArrayList<>();
    private final List<Read> reads = new ArrayList<>();
    private final List<Changes> changes = new ArrayList<>();
    private final List<ChangedKeys> changedKeys = new ArrayList<>();
    private final List<Mark> marks = new ArrayList<>();
    private final TreeMap<Timestamp, Transaction> committed = new TreeMap<>();
    /** The versions of each key; a null value is a deletion. */
    private final TreeMap<String, TreeMap<Timestamp, byte[]>> versions = new TreeMap<>();
    private Timestamp newestCommit = Timestamp.ZERO;
    private Timestamp newestVersion = Timestamp.ZERO;

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /** Returns the version of the newest acknowledged commit. */
    Timestamp newestCommit() {
        return newestCommit;
    }

    Transaction begin(int id, String marker, WriteSet writes) {
        Transaction transaction = new Transaction(id, marker, writes, newestVersion);
        transactions.add(transaction);
        return transaction;
    }

    void acknowledge(Transaction transaction, Timestamp commitTs) {
        transaction.acknowledged = commitTs;
        newestCommit = Timestamp.max(newestCommit, commitTs);
        received(commitTs);
    }

    /** Notes a version that the store has handed out or accepted. */
    void received(Timestamp version) {
        newestVersion = Timestamp.max(newestVersion, version);
    }

    /** Notes that the keys which {@code covers} accepts had exactly {@code rows} at a version. */
    void read(String how, Timestamp at, Predicate<String> covers, Map<String, StoredRow> rows) {
        reads.add(new Read("the finality of reads", how, at, covers, rows));
    }

    /** Notes that a backup has exactly {@code rows} at a version. */
    void backup(Timestamp at, Map<String, StoredRow> rows) {
        reads.add(new Read("the version of a backup", "a backup", at, _ -> true, rows));
    }

    void changes(Timestamp after, Timestamp last, List<Map.Entry<Timestamp, Integer>> commits) {
        changes.add(new Changes(after, last, commits));
    }

    void changedKeys(Timestamp after, Timestamp last, List<String> keys) {
        changedKeys.add(new ChangedKeys(after, last, keys));
    }

    /** Notes the mark that a node had of a topic while it used version {@code at}. */
    void mark(long topic, Timestamp mark, Timestamp at) {
        marks.add(new Mark(topic, mark, at));
    }

    /** Checks everything against {@code rows}, which are all rows at a version above every read. */
    void check(Timestamp at, Map<String, StoredRow> rows) {
        transactions.forEach(transaction -> decide(transaction, rows.get(transaction.marker)));
        committed.forEach(this::replay);
        read("the final scan", at, _ -> true, rows);
        reads.forEach(this::checkRead);
        for (Changes seen : changes) {
            List<Map.Entry<Timestamp, Integer>> expected = committed.subMap(seen.after, false, seen.last, true)
                    .entrySet()
                    .stream().map(commit -> Map.entry(commit.getKey(), commit.getValue().id)).toList();
            rule(expected.equals(seen.commits), "a complete change log", seen + " instead of " + expected);
        }
        for (ChangedKeys seen : changedKeys) {
            TreeSet<String> missing = new TreeSet<>(versions.keySet());
            missing.removeIf(key -> versions.get(key).subMap(seen.after, false, seen.last, true).isEmpty());
            seen.keys.forEach(missing::remove);
            rule(missing.isEmpty(), "a complete list of changed keys", seen + " lacks " + missing);
        }
        for (Mark seen : marks) {
            rule(!isAnnounced(seen.topic, seen.mark, seen.at), "the currency of topics", seen + " hides a change");
        }
    }

    private void decide(Transaction transaction, StoredRow marker) {
        Timestamp commitTs = marker == null ? null : marker.commitTs();
        rule(transaction.acknowledged == null || transaction.acknowledged.equals(commitTs), "durability",
                transaction + " was acknowledged at " + transaction.acknowledged + " and is stored at " + commitTs);
        if (commitTs != null) {
            rule(transaction.failure == null, "the finality of a failure",
                    transaction + " ended as " + transaction.failure + " and is stored at " + commitTs);
            rule(commitTs.isAfter(transaction.after), "the order of timestamps",
                    transaction + " began after " + transaction.after + " and committed at " + commitTs);
            Transaction other = committed.put(commitTs, transaction);
            rule(other == null, "the order of timestamps", transaction + " shares " + commitTs + " with " + other);
        }
    }

    private void replay(Timestamp commitTs, Transaction transaction) {
        transaction.writes.topics().required()
                .forEach((topic, since) -> rule(!isAnnounced(topic, since, commitTs.previous()),
                        "the currency of topics",
                        transaction + " committed at " + commitTs + " on the settings of " + since));
        for (Mutation mutation : transaction.writes.mutations()) {
            TreeMap<Timestamp, byte[]> row = versions.computeIfAbsent(text(mutation.key()), _ -> new TreeMap<>());
            byte[] before = row.isEmpty() ? null : row.lastEntry().getValue();
            rule(mutation instanceof Mutation.Add || row.higherKey(transaction.writes.readTs()) == null, "isolation",
                    transaction + " committed at " + commitTs + " over a change of " + text(mutation.key()));
            switch (mutation) {
                case Mutation.Put put -> row.put(commitTs, put.value());
                case Mutation.Delete _ -> row.put(commitTs, null);
                case Mutation.Insert insert -> {
                    rule(before == null, "isolation", transaction + " inserted a row that existed");
                    row.put(commitTs, insert.value());
                }
                case Mutation.CheckAbsent _ -> rule(before == null, "isolation", transaction + " missed a row");
                case Mutation.Check _ -> {
                    // Checked above.
                }
                case Mutation.Add add -> {
                    CounterRecord counter = CounterRecord.decode(before).apply(add.deltas().getFirst());
                    rule(counter != null, "the bound of a counter", transaction);
                    row.put(commitTs, counter.encode());
                }
            }
        }
    }

    private boolean isAnnounced(long topic, Timestamp after, Timestamp last) {
        return last.isAfter(after) && committed.subMap(after, false, last, true).values().stream()
                .anyMatch(transaction -> transaction.writes.topics().announced().contains(topic));
    }

    private void checkRead(Read read) {
        TreeSet<String> keys = new TreeSet<>(read.rows.keySet());
        versions.keySet().stream().filter(read.covers).forEach(keys::add);
        for (String key : keys) {
            NavigableMap<Timestamp, byte[]> row = versions.getOrDefault(key, new TreeMap<>());
            Map.Entry<Timestamp, byte[]> last = row.floorEntry(read.at);
            Version expected = last == null || last.getValue() == null
                    ? null
                    : Version.of(new StoredRow(last.getValue(), last.getKey()));
            Version found = Version.of(read.rows.get(key));
            if (expected == null ? found != null : !expected.equals(found)) {
                rule(false, read.rule,
                        read.how + " at " + read.at + " found " + key + " = " + found + " instead of " + expected);
            }
        }
    }
}
