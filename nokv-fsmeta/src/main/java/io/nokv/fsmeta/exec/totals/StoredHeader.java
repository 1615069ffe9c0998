package io.nokv.fsmeta.exec.totals;

import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.usage.TotalsHeader;
import io.nokv.fsmeta.txn.View;
import org.jspecify.annotations.Nullable;

/** The header of a mount's totals, with the version of the commit that wrote it. */
record StoredHeader(TotalsHeader value, long version) {
    /** Returns null if the mount has no totals. */
    static @Nullable StoredHeader read(View view, long mount) {
        byte[] key = Keys.totalsHeader(mount);
        View.Versioned row = view.getVersioned(key);
        return row == null
                ? null
                : new StoredHeader(NamespaceReads.decoded(key, row.value(), TotalsHeader::decode), row.version());
    }
}
