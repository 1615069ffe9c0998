package io.nokv.kv.postgres;

import io.nokv.kv.TransactionalStore;
import org.jspecify.annotations.Nullable;

/** A store in a PostgreSQL database, which serves only while this process has a lease there. */
public interface LeasedStore extends TransactionalStore {
    /** Returns why the store cannot serve requests now, or null when it can. Does not block. */
    @Nullable
    String reasonNotReady();

    /** Returns whether the store stopped because another server took over its exclusive lease. */
    boolean wasTakenOver();
}
