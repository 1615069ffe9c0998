package io.nokv.fsmeta.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.txn.ForwardingTxnRunner;
import io.nokv.fsmeta.txn.ManualClock;
import io.nokv.fsmeta.txn.NeededVersions;
import io.nokv.fsmeta.txn.StoreUnderTest;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.fsmeta.txn.TxnRunnerConformance;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.KvOptions;
import io.nokv.testing.Tier;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;

/** The contract of a store, with transactions and views taken from two active servers in turn. {@link SharedPostgresTest} is the short test. */
@Tag(Tier.SYSTEM)
class SharedPostgresTxnRunnerTest implements TxnRunnerConformance {
    @Override
    public StoreUnderTest open() {
        ManualClock clock = new ManualClock();
        SharedStores stores = new SharedStores(2, clock);
        TxnRunner runner = new Alternating(stores);
        return new StoreUnderTest() {
            @Override
            public TxnRunner runner() {
                return runner;
            }

            @Override
            public void passMillis(long millis) {
                clock.passMillis(millis);
            }

            @Override
            public void collect() {
                clock.passMillis(KvOptions.defaults().retentionMillis() + 1);
                stores.collect();
            }

            @Override
            public void close() {
                stores.close();
            }
        };
    }

    private static final class Alternating extends ForwardingTxnRunner {
        private final SharedStores stores;
        private final AtomicInteger turn = new AtomicInteger();

        Alternating(SharedStores stores) {
            super(stores.get(1).runner());
            this.stores = stores;
        }

        private TxnRunner next() {
            return stores.get(turn.incrementAndGet() % 2).runner();
        }

        /** The leader pulls the holds. */
        @Override
        public void protect(Supplier<NeededVersions> versions, LongSupplier changesNeededAfter) {
            stores.get(0).runner().history().protect(versions, changesNeededAfter);
        }

        @Override
        public View latest() {
            return next().latest();
        }

        @Override
        public View viewAt(long version) {
            return next().viewAt(version);
        }

        @Override
        public Txn begin() {
            return next().begin();
        }

        /** Reads the change log as the namespace does on a distributed store, until the store is closed. */
        @Override
        public void observe(CommitObserver observer) {
            long begun = store.readVersion();
            Thread.ofVirtual().start(() -> {
                try {
                    for (long after = begun;;) {
                        after = deliver(after, observer);
                    }
                } catch (NokvException e) {
                    assertEquals(FailureCode.CLOSED, e.code());
                }
            });
        }

        private long deliver(long after, CommitObserver observer) {
            store.peers().waiter(null).await(after, 60_000_000_000L);
            long last = store.readVersion();
            try (Changes changes = store.commitLog().changes(after, last)) {
                while (changes.next()) {
                    observer.committed(changes.version(), changes.annotation());
                }
            }
            return last;
        }
    }
}
