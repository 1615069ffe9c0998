package io.nokv.fsmeta.exec.session;

import io.nokv.base.codec.Bytes;
import io.nokv.base.error.NokvException;
import io.nokv.base.port.Ports;
import io.nokv.base.port.Scheduler;
import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Session;
import io.nokv.fsmeta.exec.change.LiveSessions;
import io.nokv.fsmeta.exec.change.MountChanges;
import io.nokv.fsmeta.exec.change.OpenFiles;
import io.nokv.fsmeta.exec.mount.LedMounts;
import io.nokv.fsmeta.exec.mount.MountWorker;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.read.ReadViews;
import io.nokv.fsmeta.exec.read.Restores;
import io.nokv.fsmeta.exec.request.Transactions;
import io.nokv.fsmeta.exec.support.BackgroundRounds;
import io.nokv.fsmeta.exec.support.Topic;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.RowKey;
import io.nokv.fsmeta.record.session.SessionRecord;
import io.nokv.fsmeta.record.settings.MountRecord;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.View;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The sessions of clients. They are rows, and any node creates and destroys them. The {@linkplain LedMounts leader of the mount} takes the renewals and has
 * their times in memory. On startup or leader change, stored sessions are reloaded and their TTLs reset. Thread-safe.
        */
public final class Sessions {
    private static final long NANOS_PER_MILLI = 1_000_000;
    /** A process whose timers are later was stopped. */
    private static final long LATE_NANOS = 1_000_000_000L;

    private static final long RESTARTS = Topic.RESTARTS.of(Keys.SYSTEM_MOUNT);

    private record Key(Mounts.Registered mount, long session) {}

    /** A session as it is heard of. */
    private static final class Lease {
        private final long ttlNanos;
        private long heardNanos;
        /** It gets no more time: its end is under way. */
        private boolean over;

        Lease(long ttlMillis, long nowNanos) {
            this.ttlNanos = ttlMillis * NANOS_PER_MILLI;
            this.heardNanos = nowNanos;
        }

        long leftNanos(long nowNanos) {
            return ttlNanos - (nowNanos - heardNanos);
        }
    }

    private final TxnRunner runner;
    private final Ports ports;
    private final LedMounts led;
    private final MountWorker adoption;
    private final Mounts mounts;
    private final Transactions transactions;
    private final SessionEnds ends;
    /** Guards what follows; memory only. */
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<Key, Lease> leases = new HashMap<>();
    /** Fires when the first session may have run out; null while there is none. */
    private Scheduler.Timer timer;
    private long timerNanos;
    /** The mark of {@link Topic#RESTARTS} when the TTLs were last reset. */
    private long lastRestart;
    private boolean closed;

    public Sessions(TxnRunner runner, Ports ports, Mounts mounts, LedMounts led, Transactions transactions) {
        this.runner = runner;
        this.ports = ports;
        this.mounts = mounts;
        this.led = led;
        this.transactions = transactions;
        this.ends = new SessionEnds(runner, ports, mounts, led, transactions);
        this.adoption = led.worker("sessions", this::adopt, Topic.SESSION_STARTS);
        this.lastRestart = runner.commitLog().lastChange(RESTARTS);
        led.whenLost(this::forgetMount);
    }

    static boolean mayHaveSessions(Mounts mounts, View view, Mounts.Registered mount) {
        MountRecord record = mounts.cachedState(view, mount.mount(), mount.name()).record();
        return record.sessions() && record.state() == Mount.State.ACTIVE;
    }

    /** Starts the TTL of every stored session that has no lease here. */
    private long adopt(Mounts.Registered mount) {
        View view = runner.latest();
        if (mayHaveSessions(mounts, view, mount)) {
            for (Session session : list(new NamespaceReads(view, mount.mount(), mount.name()))) {
                heard(new Key(mount, session.id()), session.ttlMillis(), false);
            }
        }
        return BackgroundRounds.NEVER;
    }

    private Key key(String mount, long session) {
        return new Key(new Mounts.Registered(mount, mounts.cachedNumber(mount)), session);
    }

    public Session create(String mount, String client, long ttlMillis, long directory) {
        long ttl = ttlMillis == 0 ? Session.DEFAULT_TTL_MILLIS : ttlMillis;
        if (ttl < Session.MIN_TTL_MILLIS || ttl > Session.MAX_TTL_MILLIS) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT, "session TTL must be between "
                    + Session.MIN_TTL_MILLIS + " and " + Session.MAX_TTL_MILLIS + " ms, not " + ttl);
        }
        if (client.getBytes(StandardCharsets.UTF_8).length > Session.MAX_CLIENT_BYTES) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the client name of a session exceeds the limit of " + Session.MAX_CLIENT_BYTES + " bytes");
        }
        Session made = transactions.run(changes -> {
            MountChanges m = changes.on(mount);
            if (directory != 0) {
                var _ = m.reads.requireDirectory(directory);
            }
            OpenFiles.prepare(m);
            long id = ports.entropy().nextLong() >>> 1 | 1;
            SessionRecord record = new SessionRecord(client, ports.clock().wallMillis(), ttl,
                    CallContext.current().actorId(), CallContext.current().asyncLeader() > ReadViews.ALWAYS_DURABLE,
                    directory);
            m.txn.insert(Keys.session(m.mount, id), record.encode());
            Topic.SESSION_STARTS.announce(m.txn, m.mount);
            return new Session(mount, id, client, record.createdAtMillis(), ttl, record.owner(),
                    Restores.last(m.txn).id());
        }).value();
        heard(key(mount, made.id()), ttl, true);
        return made;
    }

    public Session renew(String mount, long session) {
        NamespaceReads reads = mounts.reads(runner.latest(), mount);
        Session found = require(reads, session);
        boolean alive = heard(key(mount, session), found.ttlMillis(), true);
        // A later leader starts the TTL after this moment.
        led.requireLeader(reads.mount, mount);
        if (!alive) {
            throw OpenFiles.noSession(reads, session);
        }
        // A session that has ended since the first read is forgotten, and was taken for a new one.
        return require(mounts.reads(runner.latest(), mount), session);
    }

    public Session destroy(String mount, long session) {
        Session ended = transactions.run(changes -> {
            MountChanges m = changes.on(mount);
            Session found = require(m.reads, session);
            m.txn.delete(Keys.session(m.mount, session));
            m.txn.announce(Topic.ofSession(m.mount, session));
            Topic.SESSION_ENDS.announce(m.txn, m.mount);
            return found;
        }).value();
        forget(key(mount, session));
        return ended;
    }

    private static Session require(NamespaceReads reads, long session) {
        Session found = find(reads, session);
        if (found == null) {
            throw OpenFiles.noSession(reads, session);
        }
        return found;
    }

    /** Returns the session, or null if it does not exist. */
    public static Session find(LiveSessions cache, NamespaceReads reads, long session) {
        SessionRecord record = cache.find(reads.view, reads.mount, session);
        return record == null ? null : session(reads.mountName, session, record);
    }

    private static Session find(NamespaceReads reads, long session) {
        byte[] key = Keys.session(reads.mount, Math.max(session, 0));
        byte[] row = reads.view.get(key);
        return row == null
                ? null
                : session(reads.mountName, session, NamespaceReads.decoded(key, row, SessionRecord::decode));
    }

    private static Session session(String mount, long id, SessionRecord record) {
        return new Session(mount, id, record.client(), record.createdAtMillis(), record.ttlMillis(), record.owner());
    }

    /** By number. */
    public static List<Session> list(NamespaceReads reads) {
        byte[] prefix = Keys.sessions(reads.mount);
        List<Session> all = new ArrayList<>();
        try (View.Rows rows = reads.view.scan(prefix, Bytes.prefixEnd(prefix), false)) {
            while (rows.next()) {
                byte[] key = rows.key();
                all.add(session(reads.mountName, ((RowKey.Session) RowKey.parse(key)).session(),
                        NamespaceReads.decoded(key, rows.value(), SessionRecord::decode)));
            }
        }
        return all;
    }

    // ---- time -------------------------------------------------------------------------------------------------

    /**
     * The session lives on from now; false when its end is under way.
     *
     * @param renewed false when the session was only found, which changes nothing for one that is known
     */
    private boolean heard(Key key, long ttlMillis, boolean renewed) {
        long now = ports.clock().monotonicNanos();
        lock.lock();
        try {
            if (!led.leads(key.mount.mount())) {
                return true;
            }
            Lease lease = leases.get(key);
            if (leases.isEmpty()) {
                lastRestart = runner.commitLog().lastChange(RESTARTS);
            }
            if (lease == null) {
                lease = new Lease(ttlMillis, now);
                leases.put(key, lease);
                wait(now, lease.ttlNanos);
            } else if (renewed && !lease.over) {
                lease.heardNanos = now;
            }
            return !lease.over;
        } finally {
            lock.unlock();
        }
    }

    private void forget(Key key) {
        lock.lock();
        try {
            leases.remove(key);
        } finally {
            lock.unlock();
        }
    }

    private void forgetMount(long mount) {
        lock.lock();
        try {
            leases.keySet().removeIf(key -> key.mount.mount() == mount);
        } finally {
            lock.unlock();
        }
    }

    /** Looks again after {@code nanos}, if not before. Under the lock. */
    private void wait(long now, long nanos) {
        if (closed || timer != null && timerNanos - now <= nanos) {
            return;
        }
        if (timer != null) {
            timer.cancel();
        }
        timerNanos = now + nanos;
        timer = ports.scheduler().after(nanos, "sessions", this::expire);
    }

    public void expire() {
        List<Key> due = new ArrayList<>();
        boolean available = isStoreAvailable();
        long restart = runner.commitLog().lastChange(RESTARTS);
        long now = ports.clock().monotonicNanos();
        lock.lock();
        try {
            timer = null;
            // No renewal could arrive while this process was stopped, or while the cluster had no timestamp service.
            if (now - timerNanos > LATE_NANOS || !available || restart != lastRestart) {
                lastRestart = restart;
                leases.values().forEach(lease -> lease.heardNanos = now);
            }
            long next = Long.MAX_VALUE;
            for (Map.Entry<Key, Lease> lease : leases.entrySet()) {
                long left = lease.getValue().leftNanos(now);
                if (left <= 0) {
                    lease.getValue().over = true;
                    due.add(lease.getKey());
                } else {
                    next = Math.min(next, left);
                }
            }
            if (next != Long.MAX_VALUE) {
                wait(now, next);
            }
        } finally {
            lock.unlock();
        }
        due.forEach(this::expire);
    }

    /** In a cluster, this also brings the marks of the topics up to date. */
    private boolean isStoreAvailable() {
        try {
            return runner.readVersion() > 0;
        } catch (NokvException e) {
            return false;
        }
    }

    private void expire(Key key) {
        try {
            if (isOver(key)) {
                destroy(key.mount.name(), key.session);
            }
        } catch (NamespaceException | NokvException e) {
            // The session has already ended, or the store takes no writes now. If it still exists, it gets a new TTL.
            forget(key);
            adoption.wake(key.mount);
        }
    }

    /** Returns whether the session is still due. It is not if the leadership has moved since. */
    private boolean isOver(Key key) {
        lock.lock();
        try {
            Lease lease = leases.get(key);
            if (lease != null && !led.leads(key.mount.mount())) {
                leases.remove(key);
                return false;
            }
            return lease != null && lease.over;
        } finally {
            lock.unlock();
        }
    }

    /** Waits until what ended sessions had open is closed. */
    public void await() {
        adoption.await();
        ends.await();
    }

    public void close() {
        lock.lock();
        try {
            closed = true;
            if (timer != null) {
                timer.cancel();
            }
        } finally {
            lock.unlock();
        }

    }
}
