package io.nokv.fsmeta.exec;

import io.nokv.fsmeta.api.Quota;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.exec.read.NamespaceReads;
import io.nokv.fsmeta.exec.totals.PendingDeltas;
import io.nokv.fsmeta.txn.Txn;
import io.nokv.fsmeta.txn.View;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Another view without what is in the trash; open as long as that one is. */
final class TablesView extends ExecutorView {
    private final ExecutorView whole;
    private final View view;
    /** By mount; of a transaction, which may change between two reads, none is kept. */
    private final Map<String, TableReads> known = new HashMap<>();

    TablesView(ExecutorView whole, View view) {
        super(whole.sources, view, null);
        this.whole = whole;
        this.view = view;
    }

    @Override
    NamespaceReads reads(String mount) {
        if (view instanceof Txn) {
            return read(mount);
        }
        TableReads reads = known.get(mount);
        if (reads == null) {
            reads = read(mount);
            known.put(mount, reads);
        }
        return reads;
    }

    private TableReads read(String mount) {
        return new TableReads(view, sources.mounts().number(view, mount), mount,
                whole.movesWithin(mount) ? null : sources.trash());
    }

    @Override
    public ExecutorView withoutTrash() {
        return this;
    }

    @Override
    public RegionScans inRegions(String mount, RegionScans.Table table, List<RegionScans.Range> ranges) {
        return call(() -> TableFragments.of(reads(mount), table, ranges));
    }

    /** With what a transaction changes. */
    @Override
    public List<Quota> quotas(String mount) {
        return whole.quotas(mount);
    }

    @Override
    public TableReader tables(String mount) {
        return whole.tables(mount);
    }

    @Override
    PendingDeltas pendingDeltas() {
        return whole.pendingDeltas();
    }

    @Override
    boolean isClosed() {
        return whole.isClosed();
    }
}
