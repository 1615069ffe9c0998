package io.nokv.fsmeta.exec;

import io.nokv.base.port.Ports;
import io.nokv.fsmeta.runtime.InstalledPostgres;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.ReferenceTxnRunner;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.kv.KvOptions;
import io.nokv.kv.postgres.PostgresKv;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.MemVfs;

/** The stores every story of the namespace is told over. */
public enum TestStore {
    /** The sorted map that is right by inspection. */
    REFERENCE {
        @Override
        public TxnRunner open(Ports ports) {
            return new ReferenceTxnRunner(ports);
        }

        @Override
        public void collect(NamespaceUnderTest fs) {
            ((ReferenceTxnRunner) fs.runner).collect();
        }
    },
    /** Our own transaction layer and engine, in memory. */
    KV {
        @Override
        public TxnRunner open(Ports ports) {
            Ports withDisk = new Ports(ports.clock(), ports.entropy(), ports.scheduler(), new MemVfs());
            return KvTxnRunner.open("data", EngineOptions.defaults(), KvOptions.defaults(), withDisk);
        }

        @Override
        public void collect(NamespaceUnderTest fs) {
            fs.clock.passMillis(KvOptions.defaults().retentionMillis() + 1);
            ((KvTxnRunner) fs.runner).kv().collectGarbage();
        }
    },
    /** A PostgreSQL database; the test is skipped where there is no server. */
    POSTGRES {
        @Override
        public TxnRunner open(Ports ports) {
            return new KvTxnRunner(InstalledPostgres.shared().openStore(
                    address -> PostgresKv.open(address, null, 1 << 20, "a test", KvOptions.defaults(), ports,
                            reason -> {
                                throw new AssertionError(reason);
                            })));
        }

        @Override
        public void collect(NamespaceUnderTest fs) {
            fs.clock.passMillis(KvOptions.defaults().retentionMillis() + 1);
            ((PostgresKv) ((KvTxnRunner) fs.runner).store()).collectGarbage();
        }
    };

    public abstract TxnRunner open(Ports ports);

    /** Opens a store like {@link #KV}, in which a client's transaction is large as soon as it has {@code bufferedWrites} writes. */
    public static KvTxnRunner openStaging(Ports ports, int bufferedWrites) {
        return KvTxnRunner.open("data", EngineOptions.defaults(),
                KvOptions.defaults().withBufferedWrites(bufferedWrites),
                new Ports(ports.clock(), ports.entropy(), ports.scheduler(), new MemVfs()));
    }

    /** Moves the safe point as far as it may go, by moving the clock if need be. */
    public abstract void collect(NamespaceUnderTest fs);

    public NamespaceUnderTest namespace() {
        return NamespaceUnderTest.open(this::open);
    }
}
