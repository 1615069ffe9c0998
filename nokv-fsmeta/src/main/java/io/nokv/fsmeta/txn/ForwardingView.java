package io.nokv.fsmeta.txn;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A view that passes every read to another one. Subclasses override some of them. */
public abstract class ForwardingView implements View {
    /** Returns the view that is read. */
    protected abstract View delegate();

    @Override
    public long version() {
        return delegate().version();
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return delegate().get(key);
    }

    @Override
    public List<byte[]> multiGet(List<byte[]> keys) {
        return delegate().multiGet(keys);
    }

    @Override
    public long versionOf(byte[] key) {
        return delegate().versionOf(key);
    }

    @Override
    public @Nullable Versioned getVersioned(byte[] key) {
        return delegate().getVersioned(key);
    }

    @Override
    public List<Versioned> multiGetVersioned(List<byte[]> keys) {
        return delegate().multiGetVersioned(keys);
    }

    @Override
    public View.Rows scan(byte[] from, byte[] to, boolean reverse) {
        return delegate().scan(from, to, reverse);
    }

    @Override
    public @Nullable View latest() {
        return delegate().latest();
    }

    @Override
    public @Nullable RemoteReads remote() {
        return delegate().remote();
    }
}
