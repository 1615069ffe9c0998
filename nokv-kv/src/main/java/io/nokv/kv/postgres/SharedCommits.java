package io.nokv.kv.postgres;

import io.nokv.base.codec.Bytes;
import io.nokv.control.time.Timestamp;
import io.nokv.control.time.Topics;
import io.nokv.kv.percolator.Mutation;
import io.nokv.kv.store.Annotation;
import io.nokv.kv.store.WriteSet;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The commits of one of several active servers. A batch is one transaction of the database, in two round trips. The first locks the batch's keys,
 * then the server's row in {@code nokv.writers}, and reads the newest rows and versions. The second writes and commits. Batches with different keys
 * share no row. Not thread-safe.
 */
final class SharedCommits implements GroupCommit.Target {
    /**
     * Gives each key without a row a placeholder. PostgreSQL also locks the existing rows, in key order, so batches cannot deadlock. Other databases
     * do not, so {@link #LOCK_KEYS} follows.
     */
    private static final String ADD_PLACEHOLDERS = "INSERT INTO nokv.rows (key, version, base, expires, value)"
            + " SELECT k.key, 0, 0, 0, NULL FROM unnest(?::bytea[]) AS k (key) ORDER BY k.key"
            + " ON CONFLICT (key) DO UPDATE SET version = excluded.version WHERE false";
    private static final String LOCK_KEYS = "SELECT count(*) FROM (SELECT 1 FROM nokv.rows WHERE key = ANY (?)"
            + " ORDER BY key FOR UPDATE) AS locked";
    /** Appends, because an update would have to pass the replaced versions that PostgreSQL keeps. {@link Garbage} deletes the older marks. */
    private static final String MARK = "INSERT INTO nokv.marks (topic, version) SELECT m.topic, m.version"
            + " FROM unnest(?::bigint[], ?::bigint[]) AS m (topic, version)";

    /** Validating a batch of this size can take longer than the usual idle timeout. Eviction still ends it. */
    private static final long LARGE_BYTES = 4 << 20;
    private static final long LARGE_IDLE_MILLIS = 30_000;

    private final BatchWriter writer;
    private final SharedLease lease;
    private final LeaseRenewer renewer;
    private final ReadVersions versions;
    /** Whether the last attempt failed, so that its transaction may still be open on a broken connection. */
    private boolean mayLinger;

    SharedCommits(BatchWriter writer, SharedLease lease, LeaseRenewer renewer, ReadVersions versions) {
        this.writer = writer;
        this.lease = lease;
        this.renewer = renewer;
        this.versions = versions;
    }

    @Override
    public BatchWriter.@Nullable Rejection commit(CommitGroup group) {
        renewer.require();
        Write write = new Write(group);
        BatchWriter.Rejection rejection = writer.write(write, group.bytes());
        Writer written = write.written;
        if (rejection == null && written != null) {
            lease.writers().learn(List.of(written));
            versions.adopt(write.announced.entrySet());
        }
        return rejection;
    }

    private static int places(WriteSet writes) {
        Annotation annotation = writes.annotation();
        return annotation == null ? 1 : annotation.places();
    }

    private void endLingering(Connection connection) throws SQLException {
        if (mayLinger) {
            ActiveServers.terminate(connection, lease.id());
            mayLinger = false;
        }
    }

    private final class Write implements BatchWriter.Attempt, CommitGroup.Versions {
        private final CommitGroup group;
        /**
         * Whether the batch locks the rows of all writers. A mark must be ordered with the commits that require its topic, and the versions of a
         * large transaction do not fit into a block.
         */
        private final boolean runsAlone;
        private final Map<Long, Long> announced = new TreeMap<>();
        private long version;
        /** The server's row as the last attempt leaves it; null if that writes nothing. */
        private @Nullable Writer written;

        Write(CommitGroup group) {
            this.group = group;
            this.runsAlone = group.writeSets().anyMatch(
                    writes -> !writes.topics().announced().isEmpty() || places(writes) > VersionStripes.BLOCK);
        }

        @Override
        public void execute(Connection connection, Runnable sending) throws SQLException {
            endLingering(connection);
            mayLinger = true;
            written = null;
            announced.clear();
            List<Mutation> mutations = group.mutations();
            Script read = lock(mutations);
            Supplier<List<Writer>> verified = lease.readWriters(read);
            Runnable adoptMarks = versions.readMarks(read);
            // Last, because the driver sends all statements before it reads a result.
            NewestRows newest = NewestRows.read(read, mutations, lease.lifetimes()::now);
            read.run(connection);
            List<Writer> writers = verified.get();
            adoptMarks.run();
            version = Math.max(Writer.newest(writers), lease.now().value());
            CommitBatch batch = group.validate(newest, this);
            if (batch.isEmpty()) {
                new Script().rollback().run(connection);
            } else {
                Script write = write(batch, Writer.of(writers, lease.slot()), newest.placeholders());
                sending.run();
                write.run(connection);
            }
            mayLinger = false;
        }

        /** Returns a script that begins the transaction, and fails unless it has locked all keys and then the writers. */
        private Script lock(List<Mutation> mutations) {
            Set<byte[]> distinct = new TreeSet<>(Bytes.ORDER);
            mutations.forEach(mutation -> distinct.add(mutation.key()));
            byte[][] keys = distinct.toArray(byte[][]::new);
            Script script = new Script()
                    .beginInteractive(ActiveServers.transactionName(lease.id()),
                            group.bytes() > LARGE_BYTES ? LARGE_IDLE_MILLIS : lease.options().idleMillis())
                    .add(new Query(ADD_PLACEHOLDERS, (Object) keys));
            var _ = script.query(new Query(LOCK_KEYS, (Object) keys), row -> {
                if (row.getLong(1) != keys.length) {
                    throw new SQLException("a row of nokv.rows was deleted before this commit could lock it",
                            PostgresFailure.SERIALIZATION_FAILURE);
                }
                return true;
            });
            return script
                    .discard(runsAlone ? Writer.LOCK_ALL : new Query(Writer.select("1", lease.slot()) + " FOR UPDATE"));
        }

        private Script write(CommitBatch batch, Writer before, byte[][] placeholders) {
            Writer after = new Writer(before.slot(), before.owner(), before.batch() + 1, version,
                    Math.max(before.logged(), batch.lastChange()));
            written = after;
            Script script = new Script()
                    .discard(batch.toQuery(Writer.update("batch = ?, version = ?, logged = ?", after.slot()),
                            after.batch(), after.version(), after.logged()));
            if (placeholders.length > 0) {
                script.add(new Query("DELETE FROM nokv.rows WHERE key = ANY (?) AND version = 0 AND staged IS NULL",
                        (Object) placeholders));
            }
            if (!announced.isEmpty()) {
                script.add(new Query(MARK, announced.keySet().toArray(Long[]::new),
                        announced.values().toArray(Long[]::new)));
            }
            return script.commit();
        }

        /** The update waits for the attempt's lock on the row. It is a write, so it is acknowledged only after the attempt is replicated. */
        @Override
        public boolean resolve(Connection connection) throws SQLException {
            endLingering(connection);
            Script script = new Script().begin();
            List<Long> batch = script.query(new Query(Writer.update("batch = batch", lease.slot())
                    + " AND owner = ? RETURNING batch", lease.id()), row -> row.getLong(1));
            Supplier<List<Writer>> verified = lease.readWriters(script);
            script.commit().run(connection);
            var _ = verified.get();
            return batch.getFirst() == Objects.requireNonNull(written).batch();
        }

        @Override
        public OptionalLong outdated(Topics topics) {
            for (Map.Entry<Long, Timestamp> required : topics.required().entrySet()) {
                if (announced.getOrDefault(required.getKey(), 0L) > required.getValue().value()) {
                    return OptionalLong.of(required.getKey());
                }
            }
            return versions.marks().outdated(topics);
        }

        @Override
        public Timestamp assign(WriteSet writes) {
            version = runsAlone
                    ? version + places(writes)
                    : VersionStripes.next(lease.slot(), version, places(writes));
            writes.topics().announced().forEach(topic -> announced.put(topic, version));
            return new Timestamp(version);
        }
    }
}
