package io.nokv.sim.cluster;

import static io.nokv.sim.namespace.Clients.MOUNT;

import io.nokv.base.codec.Bytes;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.record.Inodes;
import io.nokv.fsmeta.record.Keys;
import io.nokv.fsmeta.record.TableKeys;
import java.util.ArrayList;
import java.util.List;

/** The keys at which regions of the first registered mount can begin. */
final class MountKeys {
    private static final long MOUNT_NUMBER = 1;

    private MountKeys() {}

    /** Returns the first key of the mount. */
    static byte[] start() {
        return Keys.groupPrefix(MOUNT_NUMBER, 0);
    }

    /** Returns a boundary after every {@code step}-th row of a permanent table. */
    static List<byte[]> withinTable(LocalNamespace namespace, String name, int step) {
        List<byte[]> boundaries = new ArrayList<>();
        try (NamespaceView view = namespace.view(0)) {
            TableReader tables = view.tables(MOUNT);
            StoredTable table = tables.find(name);
            try (TableReader.Cursor rows = tables.scan(table, table.rowSpace(), null, null, false)) {
                for (int i = 0; rows.next(); i++) {
                    if (i > 0 && i % step == 0) {
                        boundaries.add(Bytes.concat(Bytes.concat(TableKeys.data(MOUNT_NUMBER, table.rowSpace()),
                                rows.key()), new byte[]{'/'}));
                    }
                }
            }
        }
        return boundaries;
    }

    /** Returns the first key of a directory's rows. */
    static byte[] of(long directory) {
        return Keys.groupPrefix(MOUNT_NUMBER, Inodes.group(directory));
    }
}
