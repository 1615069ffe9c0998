package io.nokv.kv.store;

import io.nokv.control.time.Timestamp;
import io.nokv.kv.layout.LockRecord;
import io.nokv.kv.layout.WriteRecord;
import io.nokv.kv.mvcc.UnusedKeys;
import io.nokv.kv.mvcc.VersionReader;
import io.nokv.kv.percolator.KeyState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The latest state of the keys of one request. Make it when the latches are held: they keep those keys from changing. */
final class EngineKeyState implements KeyState {
    private final @Nullable LockIndex locks;
    private final VersionReader versions;
    private final long nowMillis;
    private final @Nullable UnusedKeys unused;

    EngineKeyState(VersionReader versions, @Nullable LockIndex locks, long nowMillis, @Nullable UnusedKeys unused) {
        this.unused = unused;
        this.locks = locks;
        this.versions = versions;
        this.nowMillis = nowMillis;
    }

    @Override
    public List<LockRecord> locks(byte[] key) {
        return locks == null ? List.of() : locks.on(key);
    }

    @Override
    public boolean admitsSharers(byte[] key) {
        return locks == null || locks.admitsSharers(key);
    }

    @Override
    public WriteRecord newest(byte[] key) {
        return isUnused(key) ? null : versions.versionAt(key, Timestamp.MAX);
    }

    @Override
    public WriteRecord newestForConflict(byte[] key, Timestamp readTs) {
        return isUnused(key) ? null : versions.newestAfter(key, readTs);
    }

    @Override
    public WriteRecord ofTransaction(byte[] key, Timestamp startTs) {
        return isUnused(key) ? null : versions.ofTransaction(key, startTs);
    }

    private boolean isUnused(byte[] key) {
        return unused != null && unused.contains(key);
    }

    @Override
    public byte[] valueOf(byte[] key, WriteRecord record) {
        return versions.valueOf(key, record);
    }

    @Override
    public long nowMillis() {
        return nowMillis;
    }
}
