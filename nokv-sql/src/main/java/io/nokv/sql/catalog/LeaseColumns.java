package io.nokv.sql.catalog;

import io.nokv.fsmeta.api.VersionLease;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The columns of the functions for leases, whose source rows are {@link VersionLease}s. */
final class LeaseColumns {
    static final List<TableFunction.Parameter> KEY = List.of(TableFunction.Parameter.text("mount"),
            TableFunction.Parameter.number("lease"));

    private LeaseColumns() {}

    static List<TableColumn> all() {
        return List.of(
                TableColumn.text("mount", EntryColumns.MOUNT_LENGTH, "Mount whose blobs it holds",
                        of(VersionLease::mount)),
                TableColumn.bigint("lease", "Lease ID", of(VersionLease::id)),
                TableColumn.bigint("read_version", "Version that it keeps readable", of(VersionLease::version)),
                TableColumn.text("user_name", 63, "User who took it; NULL without authentication",
                        of(lease -> lease.user().isEmpty() ? null : lease.user())).asNullable(),
                TableColumn.text("holder", VersionLease.MAX_HOLDER_BYTES, "Description that the user gave",
                        of(VersionLease::holder)),
                TableColumn.timestamp("created_at", "Creation time", of(VersionLease::createdAtMillis)),
                TableColumn.timestamp("expires_at", "When it ends unless it is renewed",
                        of(VersionLease::expiresAtMillis)),
                TableColumn.timestamp("deadline", "When it ends at the latest", of(VersionLease::deadlineMillis)),
                TableColumn.text("staging_table", 63, "Name of the table that is dropped when it ends",
                        of(VersionLease::stagingTable)));
    }

    private static TableColumn.Reader of(Function<VersionLease, @Nullable Object> value) {
        return (_, source) -> value.apply((VersionLease) source);
    }
}
