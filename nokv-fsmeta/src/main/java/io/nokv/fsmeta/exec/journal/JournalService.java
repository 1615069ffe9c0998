package io.nokv.fsmeta.exec.journal;

import io.nokv.base.codec.ByteWriter;
import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Clock;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.ChangeFailure;
import io.nokv.fsmeta.api.ClaimedChanges;
import io.nokv.fsmeta.api.ConsumerOptions;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalInfo;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.JournalView;
import io.nokv.fsmeta.api.Journals;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.lock.RowLocks;
import io.nokv.fsmeta.exec.lock.TransactionLocks;
import io.nokv.fsmeta.exec.mount.JournaledMounts;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.mount.ViewTable;
import io.nokv.fsmeta.exec.support.Attempts;
import io.nokv.fsmeta.record.JournalKeys;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.journal.ClaimRecord;
import io.nokv.fsmeta.record.journal.ConsumerRecord;
import io.nokv.fsmeta.record.journal.JournalHead;
import io.nokv.fsmeta.record.journal.JournalSettings;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The {@link Journals} of an executor. Thread-safe. */
public final class JournalService implements Journals {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}");
    private static final long MAX_RETENTION_MILLIS = 100 * 366 * 24 * 3_600_000L;
    private static final int MAX_READER_BYTES = 255;
    private static final int MAX_PATH_BYTES = 4_096;
    private static final long POLL_NANOS = 50_000_000;

    /** The parts of the namespace that the service uses. */
    public record Parts(TxnRunner runner, Ports ports, Attempts attempts, Mounts mounts, RowLocks rowLocks,
            JournalWorker worker, JournalReads reads, Claims claims) {}

    private final Parts parts;
    private final TxnRunner runner;
    private final JournalReads reads;
    private final Claims claims;
    private final ViewTable.Gate reading;
    private final ViewTable.Gate changing;

    public JournalService(Parts parts, ViewTable.Gate reading, ViewTable.Gate changing) {
        this.parts = parts;
        this.runner = parts.runner;
        this.reads = parts.reads;
        this.claims = parts.claims;
        this.reading = reading;
        this.changing = changing;
    }

    static boolean isValidName(String name) {
        return NAME.matcher(name).matches();
    }

    private static void requireBetween(String what, long value, long min, long max) {
        if (value < min || value > max) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    what + " must be between " + min + " and " + max + ", not " + value);
        }
    }

    @Override
    public JournalInfo set(String mount, long retentionMillis, long maxBytes) {
        return set(mount, retentionMillis, maxBytes, null);
    }

    @Override
    public JournalInfo setOmitsLinkChanges(String mount, long retentionMillis, long maxBytes, boolean omits) {
        return set(mount, retentionMillis, maxBytes, omits);
    }

    /** @param omitsLinkChanges null keeps the stored option */
    private JournalInfo set(String mount, long retentionMillis, long maxBytes, @Nullable Boolean omitsLinkChanges) {
        requireBetween("the retention of a journal in milliseconds", retentionMillis, 0, MAX_RETENTION_MILLIS);
        requireBetween("the size limit of a journal", maxBytes, 0, Long.MAX_VALUE);
        return changing.pass(() -> {
            parts.mounts.change(mount, txn -> store(txn, mount,
                    retentionMillis == 0 ? JournalInfo.DEFAULT_RETENTION_MILLIS : retentionMillis,
                    maxBytes == 0 ? JournalInfo.DEFAULT_MAX_BYTES : maxBytes, omitsLinkChanges));
            return reads.require(runner.latest(), mount).info();
        });
    }

    private JournalSettings store(Txn txn, String mount, long retentionMillis, long maxBytes,
            @Nullable Boolean omitsLinkChanges) {
        long number = parts.mounts.number(txn, mount);
        byte[] row = txn.get(JournalKeys.settings(number));
        JournalSettings settings = new JournalSettings(
                row == null ? txn.version() : JournalSettings.decode(row).generation(), retentionMillis, maxBytes,
                omitsLinkChanges != null
                        ? omitsLinkChanges
                        : row != null && JournalSettings.decode(row).omitsLinkChanges());
        if (row == null) {
            txn.addsData();
            txn.put(Keys.mount(number), parts.mounts.admit(txn, number, mount).record().encode());
            txn.put(new JournalKeys(number, settings.generation()).head(), JournalHead.NEW.encode());
        }
        JournaledMounts.write(txn, number, settings);
        return settings;
    }

    @Override
    public void drop(String mount) {
        changing.pass(() -> parts.attempts.run(txn -> {
            long number = parts.mounts.number(txn, mount);
            if (txn.get(JournalKeys.settings(number)) == null) {
                throw new NamespaceException(Reason.NOT_FOUND, "mount " + mount + " has no journal");
            }
            txn.releasesHistory();
            JournaledMounts.write(txn, number, null);
            return number;
        }));
    }

    private JournalView latest() {
        return reading.pass(() -> reads.at(runner.readVersion()));
    }

    @Override
    public @Nullable JournalInfo find(String mount) {
        return latest().info(mount);
    }

    @Override
    public List<JournalEntry> read(String mount, JournalQuery query, int limit) {
        return latest().page(mount, query, limit);
    }

    @Override
    public List<JournalConsumer> consumers(String mount) {
        return latest().consumers(mount);
    }

    @Override
    public JournalConsumer createConsumer(String mount, String name, long directory, long afterVersion,
            boolean audit) {
        return createConsumer(mount, name, directory, afterVersion, audit, "", ConsumerOptions.NONE);
    }

    @Override
    public JournalConsumer createConsumer(String mount, String name, long directory, long afterVersion, boolean audit,
            String followPath, ConsumerOptions options) {
        if (!isValidName(name)) {
            throw new NamespaceException(Reason.INVALID_NAME,
                    "invalid consumer name " + Bytes.show(name.getBytes(StandardCharsets.UTF_8))
                            + "; use 1 to 63 characters from A-Z a-z 0-9 _ . -, not starting with . or -");
        }
        if (audit && directory != Namespace.ROOT_INODE) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a consumer with audit must be on the root directory, not on directory " + directory);
        }
        requireBetween("the version after which a consumer starts", afterVersion, 0, Long.MAX_VALUE);
        byte[] path = parsePath(followPath, directory);
        return changing.pass(() -> {
            check(options);
            ConsumerRecord created = parts.attempts
                    .run(txn -> insertConsumer(txn, mount, name, directory, afterVersion, audit, path, options))
                    .value();
            return reads.describe(reads.require(runner.latest(), mount), name, created, 0);
        });
    }

    /** Returns the bytes of a followed path, without slashes at its ends. */
    private static byte[] parsePath(String path, long directory) {
        if (path.isEmpty() || (path.equals("/") && directory == Namespace.ROOT_INODE)) {
            return Bytes.EMPTY;
        }
        if (path.startsWith("/") && directory != Namespace.ROOT_INODE) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "the followed path is relative to directory "
                    + directory + ", so it cannot start with a slash");
        }
        ByteWriter out = new ByteWriter(64);
        for (String name : path.replaceAll("^/|/$", "").split("/", -1)) {
            (out.size() == 0 ? out : out.u8('/')).raw(FileName.ofEscaped(name).bytes());
            requireBetween("the length of a followed path", out.size(), 1, MAX_PATH_BYTES);
        }
        return out.toBytes();
    }

    private void check(ConsumerOptions options) {
        requireBetween("the attempts of a change", options.maxAttempts(), 0, ConsumerOptions.MAX_ATTEMPTS);
        requireBetween("the retry delay in milliseconds", options.retryDelayMillis(), 0, ConsumerOptions.MAX_MILLIS);
        requireBetween("the quiet time in milliseconds", options.quietMillis(), 0, ConsumerOptions.MAX_MILLIS);
    }

    @Override
    public void alterConsumer(String mount, String name, ConsumerOptions options) {
        changing.pass(() -> {
            check(options);
            return parts.attempts.run(txn -> {
                OpenConsumer at = claims.open(txn, mount, name);
                txn.put(at.journal().keys().consumer(name), at.consumer().with(options).encode());
                return name;
            });
        });
    }

    private ConsumerRecord insertConsumer(Txn txn, String mount, String name, long directory, long afterVersion,
            boolean audit, byte[] path, ConsumerOptions options) {
        StoredJournal journal = reads.require(txn, mount);
        parts.mounts.reads(txn, mount).requireDirectory(directory);
        Map<String, ConsumerRecord> existing = journal.consumers();
        if (existing.containsKey(name)) {
            throw new NamespaceException(Reason.ALREADY_EXISTS, "mount " + mount + " already has a consumer " + name);
        }
        if (existing.size() >= JournalConsumer.MAX_CONSUMERS) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    "a journal can have at most " + JournalConsumer.MAX_CONSUMERS + " consumers; drop an unused one");
        }
        JournalHead head = journal.head();
        long after = afterVersion == 0
                ? txn.version()
                : afterVersion == JournalConsumer.FROM_OLDEST ? head.completeAfter() : afterVersion;
        if (after > txn.version()) {
            throw new NamespaceException(Reason.VERSION_IN_FUTURE,
                    "cannot start a consumer after version " + after + ", which is later than the latest version");
        }
        if (after < head.completeAfter()) {
            throw JournalReads.incomplete(journal, after);
        }
        ConsumerRecord consumer = new ConsumerRecord((parts.ports.entropy().nextLong() >>> 1) | 1, directory, after,
                audit,
                Math.max(after, head.trimmedId()), List.of(), path, options, ConsumerRecord.SetAside.NONE);
        txn.addsData();
        txn.insert(journal.keys().consumer(name), consumer.encode());
        return consumer;
    }

    @Override
    public void dropConsumer(String mount, String name) {
        changing.pass(() -> parts.attempts.run(txn -> {
            txn.delete(claims.open(txn, mount, name).journal().keys().consumer(name));
            return name;
        }));
    }

    @Override
    public ClaimedChanges claim(String mount, String consumer, ChangeClaim claim) {
        ChangeClaim.checkLimit(claim.limit());
        requireBetween("the lease of a claim in milliseconds", claim.leaseMillis(), 1, ChangeClaim.MAX_LEASE_MILLIS);
        requireBetween("the wait of a claim in milliseconds", claim.waitMillis(), 0, ChangeClaim.MAX_WAIT_MILLIS);
        requireBetween("the length of a reader's name", claim.reader().getBytes(StandardCharsets.UTF_8).length, 0,
                MAX_READER_BYTES);
        Clock clock = parts.ports.clock();
        long end = clock.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(claim.waitMillis());
        while (true) {
            ClaimedChanges result = changing
                    .pass(() -> claim.reader().isEmpty()
                            ? lease(mount, consumer, claim)
                            : readAlone(mount, consumer, claim));
            if (!result.changes().isEmpty() || !result.activeReader().isEmpty() || clock.monotonicNanos() - end >= 0) {
                return result;
            }
            do {
                parts.ports.scheduler().pause(Math.clamp(end - clock.monotonicNanos(), 1, POLL_NANOS));
            } while (clock.monotonicNanos() - end < 0 && reading.pass(() -> claims
                    .oldest(claims.openLatest(mount, consumer), 1, claim.reader().isEmpty()).isEmpty()));
        }
    }

    private ClaimedChanges lease(String mount, String consumer, ChangeClaim claim) {
        Claims.Claimed claimed = leaseOnce(mount, consumer, claim);
        if (claimed.items().isEmpty() && claimed.hasFreed()) {
            claimed = leaseOnce(mount, consumer, claim);
        }
        return new ClaimedChanges(claimed.changes(), claimed.items().isEmpty()
                ? claims.openLatest(mount, consumer).activeReader(parts.ports.clock().wallMillis())
                : "");
    }

    private Claims.Claimed leaseOnce(String mount, String consumer, ChangeClaim claim) {
        List<TransactionLocks> held = new ArrayList<>();
        try {
            return parts.attempts.run(txn -> {
                held.forEach(locks -> locks.releaseAll(0));
                held.add(parts.rowLocks.begin(txn, 0));
                return claims.claim(txn, held.getLast(), mount, consumer, new ClaimBatch.Request(claim.limit(),
                        parts.ports.clock().wallMillis() + claim.leaseMillis(), JournalView.PAGE_BYTES, false));
            }).value();
        } finally {
            held.forEach(locks -> locks.releaseAll(0));
        }
    }

    private ClaimedChanges readAlone(String mount, String consumer, ChangeClaim claim) {
        Attempts.Done<String> other = parts.attempts.run(txn -> {
            OpenConsumer at = claims.open(txn, mount, consumer);
            String active = at.activeReader(parts.ports.clock().wallMillis());
            if (!active.isEmpty() && !active.equals(claim.reader())) {
                return active;
            }
            txn.put(at.readerKey(),
                    new ClaimRecord(parts.ports.clock().wallMillis() + claim.leaseMillis(), claim.reader()).encode());
            return "";
        });
        if (!other.value().isEmpty()) {
            return new ClaimedChanges(List.of(), other.value());
        }
        List<JournalEntry> changes = claims.oldest(claims.openLatest(mount, consumer), claim.limit(), false);
        if (changes.isEmpty() && reads.await(mount, other.version(), JournalReads.SHORT_WAIT_NANOS, () -> {}) != null) {
            changes = claims.oldest(claims.openLatest(mount, consumer), claim.limit(), false);
        }
        return new ClaimedChanges(changes, "");
    }

    @Override
    public void release(String mount, String consumer, List<Long> ids, String reader) {
        changing.pass(() -> parts.attempts.run(txn -> {
            claims.release(txn, mount, consumer, ids, reader);
            return consumer;
        }));
    }

    @Override
    public void fail(String mount, String consumer, ChangeFailure failure) {
        changing.pass(() -> {
            return parts.attempts.run(txn -> {
                claims.fail(txn, mount, consumer, failure, CallContext.current().actorId());
                return consumer;
            });
        });
    }

    @Override
    public void requeue(String mount, String consumer, long id) {
        changeSetAside(mount, consumer, changes -> changes.requeue(id));
    }

    @Override
    public void discard(String mount, String consumer, long id) {
        changeSetAside(mount, consumer, changes -> changes.discard(id));
    }

    private void changeSetAside(String mount, String consumer, Consumer<SetAsideChanges> change) {
        changing.pass(() -> parts.attempts.run(txn -> {
            change.accept(new SetAsideChanges(txn, claims.open(txn, mount, consumer)));
            return consumer;
        }));
    }
}
