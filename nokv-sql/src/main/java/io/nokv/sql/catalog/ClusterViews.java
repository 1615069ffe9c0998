package io.nokv.sql.catalog;

import static io.nokv.sql.catalog.TableColumn.bigint;
import static io.nokv.sql.catalog.TableColumn.integer;
import static io.nokv.sql.catalog.TableColumn.text;
import static io.nokv.sql.catalog.TableColumn.timestamp;

import io.nokv.sql.api.Topology.Event;
import io.nokv.sql.api.Topology.Lock;
import io.nokv.sql.api.Topology.Store;
import java.util.List;

/** The columns of the views of a cluster's stores, history and transactions. */
final class ClusterViews {
    private static final int ADDRESS_LENGTH = 262;
    /** Below the milliseconds of a version. */
    private static final int LOGICAL_BITS = 18;

    private ClusterViews() {}

    static List<TableColumn> stores() {
        return List.of(bigint("node", "Node ID", (_, s) -> ((Store) s).id()),
                integer("regions", "Number of regions with a replica on the node", (_, s) -> ((Store) s).regions()),
                integer("leaders", "Number of regions that the node leads", (_, s) -> ((Store) s).leaders()),
                text("version", 64, "NoKV release that the node runs", (_, s) -> ((Store) s).version()).asNullable(),
                bigint("disk_bytes", "Capacity of the disk that holds the data directory",
                        (_, s) -> ((Store) s).diskBytes())
                        .asNullable(),
                bigint("free_bytes", "Free space on the disk that holds the data directory",
                        (_, s) -> ((Store) s).freeBytes()).asNullable(),
                text("jdbc", ADDRESS_LENGTH, "Address for JDBC clients; NULL for a storage-only node",
                        (_, s) -> ((Store) s).jdbcAddress()).asNullable(),
                text("grpc", ADDRESS_LENGTH, "Address for gRPC clients; NULL for a storage-only node",
                        (_, s) -> ((Store) s).grpcAddress()).asNullable(),
                text("http", ADDRESS_LENGTH, "Address for health checks, metrics and the console",
                        (_, s) -> ((Store) s).httpAddress())
                        .asNullable(),
                text("problem", 1024,
                        "Reason why the node is not participating in the cluster; NULL if there is no problem",
                        (_, s) -> ((Store) s).problem()).asNullable(),
                text("zone", 64, "Failure domain of the node", (_, s) -> ((Store) s).zone()).asNullable(),
                bigint("used_bytes", "Total size of the regions on the node", (_, s) -> ((Store) s).usedBytes())
                        .asNullable(),
                integer("incoming", "Number of replicas that are being copied to the node",
                        (_, s) -> ((Store) s).incoming()));
    }

    static List<TableColumn> events() {
        return List.of(
                bigint("revision", "Sequence number, starting at 1 and without gaps", (_, s) -> ((Event) s).revision()),
                timestamp("recorded_at", "Time of the event, according to the clock of the root region's leader",
                        (_, s) -> ((Event) s).recordedAtMillis()),
                text("kind", 16, "Type of the affected object, such as NODE or REGION", (_, s) -> ((Event) s).kind()),
                text("action", 8, "CREATED, CHANGED or REMOVED", (_, s) -> ((Event) s).action()),
                text("subject", 1100, "Identifier of the affected object", (_, s) -> ((Event) s).subject()),
                text("detail", 4096,
                        "Attributes of the object as name=value pairs, after the event or, for a removal, before it",
                        (_, s) -> ((Event) s).detail()));
    }

    static List<TableColumn> locks() {
        return List.of(bigint("region", "ID of the region that holds the locks", (_, s) -> ((Lock) s).region()),
                bigint("node", "Node ID of the region's leader", (_, s) -> ((Lock) s).node()),
                bigint("transaction_id", "Start timestamp of the transaction, which is the same in all of its regions",
                        (_, s) -> ((Lock) s).transaction()),
                bigint("version", "Version at which the first attempt of the transaction started",
                        (_, s) -> ((Lock) s).version()),
                timestamp("since", "Time at which the first attempt of the transaction started",
                        (_, s) -> ((Lock) s).version() >>> LOGICAL_BITS),
                integer("regions", "Number of regions that hold locks or the primary key of the transaction",
                        (_, s) -> ((Lock) s).regions()),
                integer("written_rows", "Number of locked rows in this region that the transaction writes",
                        (_, s) -> ((Lock) s).rows()),
                integer("locked_rows",
                        "Number of locked rows in this region, including rows that are only checked for conflicts",
                        (_, s) -> ((Lock) s).lockedRows()),
                bigint("primary_region", "ID of the region that decides whether the transaction commits",
                        (_, s) -> ((Lock) s).primaryRegion())
                        .asNullable());
    }
}
