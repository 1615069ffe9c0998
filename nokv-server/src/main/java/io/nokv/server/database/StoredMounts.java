package io.nokv.server.database;

import io.nokv.base.codec.Bytes;
import io.nokv.base.port.Ports;
import io.nokv.base.system.SystemClock;
import io.nokv.base.system.SystemEntropy;
import io.nokv.base.system.ThreadScheduler;
import io.nokv.fsmeta.exec.mount.Mounts;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.runtime.KvTxnRunner;
import io.nokv.fsmeta.txn.View;
import io.nokv.kv.KvOptions;
import io.nokv.kv.LocalKv;
import io.nokv.kv.backup.BackupReader;
import io.nokv.kv.gc.VersionFilter;
import io.nokv.kv.layout.VersionedKey;
import io.nokv.lsm.Engine;
import io.nokv.lsm.EngineOptions;
import io.nokv.lsm.vfs.MemVfs;
import io.nokv.raft.region.KeyRange;
import java.util.Map;
import java.util.TreeMap;

/** The reader of the mount registry in a backup. It reads only the registry, and neither converts nor changes the backup. */
public final class StoredMounts {
    private static final EngineOptions OPTIONS = DatabaseOptions.toLook(EngineOptions.defaults());

    private StoredMounts() {}

    /** Returns the registration time of each mount in the files of a store. */
    public static Map<String, Long> registeredAtMillis(BorrowedFiles files, String layout) {
        try (ThreadScheduler scheduler = new ThreadScheduler(1)) {
            Ports ports = new Ports(new SystemClock(), new SystemEntropy(), scheduler, files);
            if (DataDirectory.isOfNode(layout)) {
                StoppedNode.detach(DataDirectory.ENGINE, OPTIONS, ports);
            }
            return read(ports);
        }
    }

    /** Returns the registration time of each mount in the rows of a cluster. */
    public static Map<String, Long> registeredAtMillis(BackupReader rows) {
        try (ThreadScheduler scheduler = new ThreadScheduler(1)) {
            Ports ports = new Ports(new SystemClock(), new SystemEntropy(), scheduler, new MemVfs());
            byte[] registry = VersionedKey.escapedBeginning(Keys.mountPrefix(Keys.SYSTEM_MOUNT));
            try (Engine engine = Engine.open(DataDirectory.ENGINE, LocalKv.optionsOf(OPTIONS, new VersionFilter()),
                    ports)) {
                rows.restore(new KeyRange(registry, Bytes.prefixEnd(registry)), engine);
            }
            return read(ports);
        }
    }

    private static Map<String, Long> read(Ports ports) {
        try (KvTxnRunner store = KvTxnRunner.open(DataDirectory.ENGINE, OPTIONS, KvOptions.defaults(), ports)) {
            View view = store.latest();
            Map<String, Long> times = new TreeMap<>();
            for (Mounts.Registered mount : Mounts.registered(view)) {
                times.put(mount.name(), Mounts.state(view, mount.mount(), mount.name()).record().registeredAtMillis());
            }
            return times;
        }
    }
}
