package io.nokv.server.access;

import io.nokv.base.port.Clock;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Principals;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.Admission;
import io.nokv.server.config.UsersSection;
import io.nokv.server.metrics.UserQuotaMetrics;
import io.nokv.sql.api.SqlFailure;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/** What each user uses of one server, over all protocols, against the quotas of the configuration. Thread-safe. */
public final class UserQuotas {
    private static final long SECOND_NANOS = 1_000_000_000L;
    /** A user who was idle may send the requests of so long at once. */
    private static final long BURST_NANOS = SECOND_NANOS;
    /** A request that would have to wait longer is refused. */
    private static final long MAX_DELAY_NANOS = SECOND_NANOS;

    private final UsersSection config;
    private final Predicate<String> exempt;
    private final Clock clock;
    private final LongConsumer pause;
    private final Map<String, Account> accounts = new ConcurrentHashMap<>();
    private final LongAdder delayedRequests = new LongAdder();
    private final LongAdder refusedRequests = new LongAdder();
    private final LongAdder refusedConnections = new LongAdder();
    private final LongAdder refusedWatches = new LongAdder();

    /**
     * @param exempt whether a user is an administrator at present
     * @param pause delays its caller for so many nanoseconds
     */
    public UserQuotas(UsersSection config, Predicate<String> exempt, Clock clock, LongConsumer pause) {
        this.config = config;
        this.exempt = exempt;
        this.clock = clock;
        this.pause = pause;
    }

    /** @param user who has logged in; empty for everybody while there are no users, which has no quotas */
    public Account of(String user) {
        return accounts.computeIfAbsent(Principals.name(user), Account::new);
    }

    /** As Prometheus text, without names of users. */
    public String metrics() {
        return UserQuotaMetrics.text(delayedRequests.sum(), refusedRequests.sum(), refusedConnections.sum(),
                refusedWatches.sum());
    }

    /** The usage of one user. */
    public final class Account implements Admission {
        private final String user;
        private final UsersSection.Quota quota;
        private final AtomicInteger connections = new AtomicInteger();
        private final AtomicInteger watches = new AtomicInteger();
        /** The token bucket as one number (GCRA): when the requests admitted so far are paid for. */
        private final AtomicLong paidAtNanos = new AtomicLong(clock.monotonicNanos());

        private Account(String user) {
            this.user = user;
            this.quota = (user.isEmpty() ? UsersSection.none() : config).of(user);
        }

        private boolean applies(int limit) {
            return limit != 0 && !exempt.test(user);
        }

        @Override
        public void refundRequest() {
            if (applies(quota.maxRequestsPerSecond())) {
                paidAtNanos.addAndGet(-SECOND_NANOS / quota.maxRequestsPerSecond());
            }
        }

        @Override
        public void admitRequest() {
            if (!applies(quota.maxRequestsPerSecond())) {
                return;
            }
            long cost = SECOND_NANOS / quota.maxRequestsPerSecond();
            while (true) {
                long now = clock.monotonicNanos();
                long paid = paidAtNanos.get();
                long next = (paid - now > 0 ? paid : now) + cost;
                long delay = next - now - BURST_NANOS;
                if (delay > MAX_DELAY_NANOS) {
                    refusedRequests.increment();
                    throw new NamespaceException(Reason.OVERLOADED,
                            exceeded(quota.maxRequestsPerSecond(), "requests per second", "maxRequestsPerSecond"));
                }
                if (delay > 0) {
                    WaitFree.refuse();
                }
                if (paidAtNanos.compareAndSet(paid, next)) {
                    if (delay > 0) {
                        delayedRequests.increment();
                        pause.accept(delay);
                    }
                    return;
                }
            }
        }

        @Override
        public Slot admitWatch() {
            if (!take(watches, quota.maxWatches())) {
                refusedWatches.increment();
                throw new NamespaceException(Reason.OVERLOADED, exceeded(quota.maxWatches(), "watches", "maxWatches"));
            }
            return watches::decrementAndGet;
        }

        /** Called before a SQL session is opened. SqlFailure 53300. */
        public Slot admitConnection() {
            if (!take(connections, quota.maxConnections())) {
                refusedConnections.increment();
                throw new SqlFailure("53300", "TOO_MANY_CONNECTIONS",
                        exceeded(quota.maxConnections(), "connections", "maxConnections"), null);
            }
            return connections::decrementAndGet;
        }

        /** The time limit of a statement for which the client wants {@code wantedMillis}; 0 is none, in both. */
        public long timeoutMillis(long wantedMillis) {
            int most = quota.maxStatementMillis();
            return applies(most) && (wantedMillis <= 0 || wantedMillis > most) ? most : wantedMillis;
        }

        /** Administrators are counted too: they may stop being one. */
        private boolean take(AtomicInteger open, int limit) {
            int most = applies(limit) ? limit : Integer.MAX_VALUE;
            return open.getAndUpdate(count -> count < most ? count + 1 : count) < most;
        }

        private String exceeded(int limit, String what, String field) {
            return "user " + user + " has reached the quota of " + limit + " " + what + " (users." + field + ")";
        }
    }
}
