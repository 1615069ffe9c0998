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
        return List.of(bigint("node", "its id", (_, s) -> ((Store) s).id()),
                integer("regions", "of which it has a replica", (_, s) -> ((Store) s).regions()),
                integer("leaders", "how many of them it leads", (_, s) -> ((Store) s).leaders()),
                text("version", 64, "of the program", (_, s) -> ((Store) s).version()).asNullable(),
                bigint("disk_bytes", "the size of the disk of its data directory", (_, s) -> ((Store) s).diskBytes())
                        .asNullable(),
                bigint("free_bytes", "what is free there", (_, s) -> ((Store) s).freeBytes()).asNullable(),
                text("jdbc", ADDRESS_LENGTH, "where clients connect", (_, s) -> ((Store) s).jdbcAddress()).asNullable(),
                text("grpc", ADDRESS_LENGTH, "the same for gRPC", (_, s) -> ((Store) s).grpcAddress()).asNullable(),
                text("http", ADDRESS_LENGTH, "health, metrics and console", (_, s) -> ((Store) s).httpAddress())
                        .asNullable(),
                text("problem", 1024, "why it takes no part", (_, s) -> ((Store) s).problem()).asNullable(),
                text("zone", 64, "its failure domain", (_, s) -> ((Store) s).zone()).asNullable(),
                bigint("used_bytes", "the sum of its regions' sizes", (_, s) -> ((Store) s).usedBytes()).asNullable(),
                integer("incoming", "replicas that are being copied to it", (_, s) -> ((Store) s).incoming()));
    }

    static List<TableColumn> events() {
        return List.of(bigint("revision", "counts from 1, without gaps", (_, s) -> ((Event) s).revision()),
                timestamp("recorded_at", "by the clock of the leader", (_, s) -> ((Event) s).recordedAtMillis()),
                text("kind", 16, "of the subject", (_, s) -> ((Event) s).kind()),
                text("action", 8, "CREATED, CHANGED or REMOVED", (_, s) -> ((Event) s).action()),
                text("subject", 1100, "names the object among those of its kind", (_, s) -> ((Event) s).subject()),
                text("detail", 4096, "its attributes afterwards; of a removal, before",
                        (_, s) -> ((Event) s).detail()));
    }

    static List<TableColumn> locks() {
        return List.of(bigint("region", "that has the locks", (_, s) -> ((Lock) s).region()),
                bigint("node", "that leads it", (_, s) -> ((Lock) s).node()),
                bigint("transaction_id", "its start timestamp, the same in all of its regions",
                        (_, s) -> ((Lock) s).transaction()),
                bigint("version", "at which its first attempt started", (_, s) -> ((Lock) s).version()),
                timestamp("since", "the time of that version", (_, s) -> ((Lock) s).version() >>> LOGICAL_BITS),
                integer("regions", "how many have its locks or its primary key", (_, s) -> ((Lock) s).regions()),
                integer("written_rows", "locked rows of this region that it changes", (_, s) -> ((Lock) s).rows()),
                integer("locked_rows", "including those that it only checks", (_, s) -> ((Lock) s).lockedRows()),
                bigint("primary_region", "which decides the transaction", (_, s) -> ((Lock) s).primaryRegion())
                        .asNullable());
    }
}
