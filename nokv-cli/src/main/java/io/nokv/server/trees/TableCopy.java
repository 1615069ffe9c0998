package io.nokv.server.trees;

import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.StoredTable;
import io.nokv.fsmeta.api.TableCodec;
import io.nokv.fsmeta.api.TableReader;
import io.nokv.fsmeta.api.TableRestore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Copies the permanent tables of a mount to another database, with their owners, their grants and the mount's limit. Used once. */
public final class TableCopy {
    private static final int BATCH_BYTES = 512 << 10;
    private static final int BATCH_ENTRIES = 4_096;

    private final TableReader from;
    private final Namespace to;
    private final String toMount;
    /** The names of the source's users and roles, by id. */
    private final Map<Long, String> names = new HashMap<>();
    private final Set<String> unknownUsers = new TreeSet<>();

    private TableCopy(TableReader from, Namespace to, String toMount) {
        this.from = from;
        this.to = to;
        this.toMount = toMount;
    }

    /** Copies the latest version of the tables into a mount that has never had any, and returns their number. */
    public static int run(LocalNamespace from, String fromMount, Namespace to, String toMount,
            Consumer<String> warnings) {
        try (NamespaceView view = from.view(0)) {
            TableCopy copy = new TableCopy(view.tables(fromMount), to, toMount);
            from.users().all().forEach(user -> copy.names.put(user.id(), user.name()));
            int count = copy.copyAll();
            if (!copy.unknownUsers.isEmpty()) {
                warnings.accept("the target database lacks the users or roles " + String.join(", ", copy.unknownUsers)
                        + "; their privileges on tables were not restored, and their tables have no owner");
            }
            return count;
        }
    }

    private int copyAll() {
        List<StoredTable> tables = from.list();
        TableRestore.Finish finish = new TableRestore.Finish(from.usage().limitBytes(),
                from.creators().stream().map(this::granteeName).filter(Objects::nonNull).toList());
        if (tables.isEmpty() && finish.limitBytes() == 0 && finish.creators().isEmpty()) {
            return 0;
        }
        send(new TableRestore.Begin(1 + tables.stream()
                .flatMap(t -> Stream.of(List.of(t.id(), t.version()), t.spaces(), t.sequences())).flatMap(List::stream)
                .mapToLong(Long::longValue).max().orElse(0)));
        tables.forEach(this::copy);
        send(finish);
        return tables.size();
    }

    private void send(TableRestore step) {
        unknownUsers.addAll(to.restoreTables(toMount, step));
    }

    /** Returns null for a user who was dropped before the backup. */
    private @Nullable String granteeName(long id) {
        return id == StoredTable.PUBLIC ? TableRestore.PUBLIC : names.get(id);
    }

    private void copy(StoredTable table) {
        table.spaces().forEach(space -> copyEntries(table, space));
        Map<String, Integer> grants = new TreeMap<>();
        for (StoredTable.Access grant : table.grants()) {
            String name = granteeName(grant.grantee());
            if (name != null) {
                grants.merge(name, grant.privileges(), (a, b) -> a | b);
            }
        }
        send(new TableRestore.Publish(table, from.size(table),
                table.sequences().stream().map(sequence -> from.reservedValues(table, sequence)).toList(),
                names.getOrDefault(table.owner(), ""), grants));
    }

    private void copyEntries(StoredTable table, long space) {
        List<TableCodec.Entry> batch = new ArrayList<>();
        int bytes = 0;
        try (TableReader.Cursor cursor = from.scan(table, space, null, null, false)) {
            while (cursor.next()) {
                TableCodec.Entry entry = new TableCodec.Entry(cursor.key(), cursor.value());
                batch.add(entry);
                bytes += entry.key().length + entry.value().length;
                if (bytes >= BATCH_BYTES || batch.size() == BATCH_ENTRIES) {
                    send(new TableRestore.Entries(space, batch));
                    batch = new ArrayList<>();
                    bytes = 0;
                }
            }
        }
        if (!batch.isEmpty()) {
            send(new TableRestore.Entries(space, batch));
        }
    }
}
