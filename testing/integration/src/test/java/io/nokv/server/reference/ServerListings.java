package io.nokv.server.reference;

import static io.nokv.server.reference.Markdown.code;
import static io.nokv.server.reference.Markdown.codes;
import static io.nokv.server.reference.Markdown.header;
import static io.nokv.server.reference.Markdown.row;
import static io.nokv.server.reference.Markdown.text;

import io.nokv.base.error.WarningCode;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.WireErrors;
import io.nokv.gateway.GatewayMetric;
import io.nokv.server.config.Bounds;
import io.nokv.server.config.NokvConfig;
import io.nokv.server.config.TokensSection;
import io.nokv.server.metrics.Metric;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableColumn;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.sql.error.SqlState;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The lists of a server's configuration fields, errors, metrics, columns, functions and RPCs. */
final class ServerListings {
    private static final Comments SERVER = new Comments("nokv-server");
    private static final Pattern RPC = Pattern.compile("(?m)((?:^ *//.*\n)*)^ *rpc (\\w+)\\(");
    /** The tables whose descriptions of columns are not repeated for another table. */
    private static final Map<NamespaceTable, List<NamespaceTable>> BASE_TABLES = Map.of(
            NamespaceTable.ENTRIES, List.of(NamespaceTable.DENTRIES, NamespaceTable.INODES),
            NamespaceTable.FILES, List.of(NamespaceTable.DENTRIES, NamespaceTable.INODES),
            NamespaceTable.SET_ASIDE_CHANGES, List.of(NamespaceTable.CHANGES));

    private ServerListings() {}

    /** Returns an item for each top-level field or section of the configuration. */
    static Listing fields() throws ReflectiveOperationException {
        Map<String, String> items = new TreeMap<>();
        for (RecordComponent field : NokvConfig.class.getRecordComponents()) {
            items.put(field.getName(), fieldRows(field.getName(), field, NokvConfig.defaults()));
        }
        return new Listing(header("field", "default", "range", "meaning"), items);
    }

    private static String fieldRows(String path, RecordComponent field, Record owner)
            throws ReflectiveOperationException {
        Object value = field.getAccessor().invoke(owner);
        if (value instanceof Record section) {
            StringBuilder rows = new StringBuilder();
            for (RecordComponent inner : section.getClass().getRecordComponents()) {
                rows.append(fieldRows(path + "." + inner.getName(), inner, section));
            }
            return rows.toString();
        }
        String range = NokvConfig.bounds().stream().filter(bounds -> bounds.field().equals(path))
                .map(bounds -> amount(bounds, bounds.least()) + " to " + amount(bounds, bounds.most())).findFirst()
                .orElse("");
        return row(code(path), code(String.valueOf(value)), range, SERVER.of(field));
    }

    /** Returns "64 KiB" for bytes, and "65,536" for a count. */
    private static String amount(Bounds bounds, long value) {
        String shown = bounds.show(value);
        return shown.contains(" ") ? shown : String.format(Locale.ROOT, "%,d", value);
    }

    static Listing tokens() {
        return new Listing("", Stream.of(TokensSection.Issuer.class, TokensSection.Rule.class)
                .collect(Collectors.toMap(type -> lower(type.getSimpleName()),
                        type -> header(lower(type.getSimpleName()) + " field", "meaning")
                                + Stream.of(type.getRecordComponents())
                                        .map(field -> row(code(field.getName()), SERVER.of(field)))
                                        .collect(Collectors.joining()))));
    }

    static Listing warnings() {
        StringBuilder table = new StringBuilder(header("name", "meaning"));
        for (WarningCode warning : WarningCode.values()) {
            table.append(row(code(warning.label()), new Comments("nokv-common").of(warning).orElseThrow()));
        }
        return new Listing("", Map.of("commands", table.toString()));
    }

    static Listing errors() {
        StringBuilder shared = new StringBuilder(header("SQLSTATE", "reason", "gRPC status", "retryable", "when"));
        List<SqlState> onlySql = new ArrayList<>(List.of(SqlState.values()));
        for (Reason reason : Stream.of(Reason.values()).sorted(Comparator.comparing(each -> SqlState.of(each).code()))
                .toList()) {
            SqlState state = SqlState.of(reason);
            String meaning = new Comments("nokv-client").of(reason)
                    .orElseThrow(
                            () -> new IllegalStateException("Reason." + reason + " needs a comment for the manual"));
            if (state.name().equals(reason.name())) {
                onlySql.remove(state);
            } else {
                meaning += " In SQL, the reason is " + code(state.name()) + ".";
            }
            shared.append(row(code(state.code()), code(reason.name()), code(WireErrors.code(reason).name()),
                    reason.retryable() ? "yes" : "no", meaning));
        }
        StringBuilder sql = new StringBuilder(header("SQLSTATE", "reason", "when"));
        StringBuilder postgres = new StringBuilder(header("SQLSTATE", "reason"));
        onlySql.sort(Comparator.comparing(SqlState::code));
        for (SqlState state : onlySql) {
            new Comments("nokv-sql").of(state).ifPresentOrElse(
                    meaning -> sql.append(row(code(state.code()), code(state.name()), meaning)),
                    () -> postgres.append(row(code(state.code()), code(state.name()))));
        }
        return new Listing("",
                Map.of("shared", shared.toString(), "sql", sql.toString(), "postgres", postgres.toString()));
    }

    static Listing metrics() {
        Map<String, String> items = new TreeMap<>();
        for (Metric metric : Metric.values()) {
            items.merge(lower(metric.group().name()),
                    row(code(metric.exportedName()), codes(metric.labels()), text(metric.help())), String::concat);
        }
        for (GatewayMetric metric : GatewayMetric.values()) {
            items.merge("gateways", row(code(metric.exportedName()), codes(metric.labels()), text(metric.help())),
                    String::concat);
        }
        return new Listing(header("metric", "labels", "meaning"), items);
    }

    static Listing columns() {
        Map<String, String> items = new TreeMap<>();
        for (NamespaceTable table : NamespaceTable.values()) {
            List<String> names = names(table.columns());
            List<String> inherited = BASE_TABLES.getOrDefault(table, List.of()).stream()
                    .flatMap(base -> base.columns().stream())
                    .map(ServerListings::columnRow).toList();
            items.put(table.tableName(), "Primary key: " + codes(names.subList(0, table.keyColumns())) + "\n\n"
                    + (inherited.isEmpty() ? "" : "Columns: " + codes(names) + "\n\n")
                    + columnTables(table.columns().stream()
                            .filter(column -> !column.name().equals("mount") && !inherited.contains(columnRow(column)))
                            .toList()));
        }
        Stream.of(TableFunction.values()).filter(TableFunction::isView)
                .forEach(view -> items.put(lower(view.name()), columnTables(view.columns())));
        return new Listing("", items);
    }

    private static String columnTables(List<TableColumn> columns) {
        String ordinary = TableColumn.ordinary(columns).stream().map(ServerListings::columnRow)
                .collect(Collectors.joining());
        String system = columns.stream().filter(TableColumn::isSystem).map(ServerListings::columnRow)
                .collect(Collectors.joining());
        return header("column", "type", "description") + ordinary
                + (system.isEmpty() ? "" : "\n" + header("system column", "type", "description") + system);
    }

    private static String columnRow(TableColumn column) {
        String type = column.id().name().replace("_ARRAY", "[]")
                + (column.precision() > 0 ? "(" + column.precision() + ")" : "");
        return row(code(column.name()), type + (column.nullable() ? ", nullable" : ""), text(column.remarks()));
    }

    /** Returns the overview of the table functions, and an item with the result columns of each. */
    static Listing functions() {
        Map<String, String> items = new TreeMap<>(Map.of("overview", header("table function", "description")));
        Stream.of(TableFunction.values()).filter(function -> !function.isView()).forEach(function -> {
            items.merge("overview", row("[" + code(function.signature()) + "](#" + lower(function.name()) + ")",
                    text(function.remarks())), String::concat);
            items.put(function.name(), "Result columns: " + codes(names(function.columns())));
        });
        return new Listing("", items);
    }

    private static List<String> names(List<TableColumn> columns) {
        return TableColumn.ordinary(columns).stream().map(TableColumn::name).toList();
    }

    static Listing rpcs() {
        return new Listing(header("RPC", "description"),
                RPC.matcher(Comments.read("nokv-proto/src/main/proto/nokv/fsmeta/v1/fsmeta.proto")).results()
                        .collect(Collectors.toMap(rpc -> rpc.group(2),
                                rpc -> row(code(rpc.group(2)),
                                        text(rpc.group(1).replaceAll("(^|\n) *// ?", " ").strip())))));
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
