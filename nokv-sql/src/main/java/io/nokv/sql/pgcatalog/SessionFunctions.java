package io.nokv.sql.pgcatalog;

import static io.nokv.sql.api.Column.Type.BIGINT;
import static io.nokv.sql.api.Column.Type.BOOLEAN;
import static io.nokv.sql.api.Column.Type.DOUBLE;
import static io.nokv.sql.api.Column.Type.INTEGER;
import static io.nokv.sql.api.Column.Type.NAME;
import static io.nokv.sql.api.Column.Type.NAME_ARRAY;
import static io.nokv.sql.api.Column.Type.TEXT;
import static io.nokv.sql.api.Column.Type.TIMESTAMP;

import io.nokv.sql.api.Backend;
import io.nokv.sql.api.Column;
import io.nokv.sql.api.SessionRegistry;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.parse.CatalogQueries;
import io.nokv.sql.pgcatalog.CatalogFunctions.Arguments;
import io.nokv.sql.setting.SettingRegistry;
import io.nokv.sql.typing.Effect;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The functions that describe or control the session, its connection and the server. */
final class SessionFunctions {
    private SessionFunctions() {}

    static void register(CatalogFunctions into) {
        CatalogFunctions unprivileged = into.declaring();
        CatalogFunctions changing = into.declaring(Effect.VOLATILE, Effect.CHANGE, Effect.POSTGRES_PLACEMENT);
        String product = "NoKV " + SettingRegistry.PRODUCT_VERSION;
        String postgres = "PostgreSQL " + SettingRegistry.POSTGRES_VERSION + " (" + product + ")";
        // Clients of PostgreSQL parse this text.
        unprivileged.add("version", TEXT, List.of(),
                (catalog, _) -> catalog.execution().isOfPostgres() ? postgres : product);
        into.add("pg_version", TEXT, List.of(), (_, _) -> postgres);
        into.add(CatalogQueries.STANDARD_SCHEMA, TEXT, List.of(TEXT), (catalog,
                a) -> a.text(0).equals(Schema.PUBLIC.label()) ? catalog.standardName(Schema.PUBLIC) : a.text(0));
        unprivileged.add("current_database", NAME, List.of(), (catalog, _) -> catalog.database());
        unprivileged.add("current_schema", NAME, List.of(), (catalog, _) -> Schema.PUBLIC.label());
        // The schema nokv counts as an implicit schema, so that tools do not take its tables for their own.
        unprivileged.add("current_schemas", NAME_ARRAY, List.of(BOOLEAN),
                (catalog, a) -> CatalogValues.convert(NAME_ARRAY,
                        (a.isTrue(0)
                                ? Stream.of(Schema.PG_CATALOG, Schema.PUBLIC, Schema.NOKV)
                                : Stream.of(Schema.PUBLIC)).map(Schema::label).toList()));
        unprivileged.add("getdatabaseencoding", NAME, List.of(), (catalog, _) -> catalog.setting("server_encoding"));
        into.add("pg_client_encoding", NAME, List.of(), (catalog, _) -> catalog.setting("client_encoding"));
        into.add("pg_is_in_recovery", BOOLEAN, List.of(),
                (catalog, _) -> "on".equals(catalog.setting("in_hot_standby")));
        unprivileged.add("current_setting", TEXT, List.of(TEXT), SessionFunctions::setting);
        unprivileged.add("current_setting", TEXT, List.of(TEXT, BOOLEAN), SessionFunctions::setting);
        changing.addNullable("set_config", TEXT, List.of(TEXT, TEXT, BOOLEAN), SessionFunctions::assign);
        into.declaring(Effect.VOLATILE, Effect.PRIVILEGED_READ).addNullable("pg_sleep", TEXT, List.of(DOUBLE),
                SessionFunctions::sleep);
        AdvisoryLockFunctions.register(changing);
        connection(into);
        CatalogFunctions signals = into.declaring(Effect.VOLATILE, Effect.CHANGE);
        signal(signals, "pg_cancel_backend", SessionRegistry.Signal.CANCEL);
        signal(signals, "pg_terminate_backend", SessionRegistry.Signal.TERMINATE);
    }

    private static InetSocketAddress clientOf(Backend backend) {
        return Objects.requireNonNull(backend.activity().client());
    }

    private static void connection(CatalogFunctions into) {
        CatalogFunctions unprivileged = into.declaring();
        into.add("pg_backend_pid", INTEGER, List.of(), (catalog, _) -> catalog.processId());
        into.add("pg_blocking_pids", Column.Type.INTEGER_ARRAY, List.of(INTEGER),
                (catalog, a) -> CatalogValues.convert(Column.Type.INTEGER_ARRAY,
                        catalog.sessionRows.blockersOf(a.number(0))));
        property(into, "pg_postmaster_start_time", TIMESTAMP, Backend::serverStartMillis);
        property(unprivileged, "inet_server_addr", TEXT,
                backend -> backend.serverAddress().getAddress().getHostAddress());
        property(unprivileged, "inet_server_port", INTEGER, backend -> backend.serverAddress().getPort());
        property(unprivileged, "inet_client_addr", TEXT,
                backend -> clientOf(backend).getAddress().getHostAddress());
        property(unprivileged, "inet_client_port", INTEGER, backend -> clientOf(backend).getPort());
    }

    private static void property(CatalogFunctions into, String name, Column.Type type,
            Function<Backend, Object> value) {
        into.add(name, type, List.of(), (catalog, _) -> value.apply(catalog.backend(name)));
    }

    /** The function returns false for a connection that the user cannot see, as for one that does not exist. */
    private static void signal(CatalogFunctions into, String name, SessionRegistry.Signal signal) {
        CatalogFunctions.Body body = (catalog, a) -> {
            Long id = a.number(0) >= SessionRegistry.MIN_ID
                    ? (Long) a.number(0)
                    : catalog.sessionRows.idOf(a.number(0));
            return id != null && signalSession(catalog, id, signal);
        };
        // A parameter without a type stays an integer, as strictly typed drivers expect.
        into.add(name, BOOLEAN, List.of(INTEGER), body);
        into.add(name, BOOLEAN, List.of(BIGINT), body);
        into.preferLastForLiteral(name);
    }

    private static boolean signalSession(CatalogSnapshot catalog, long id, SessionRegistry.Signal signal) {
        SessionRegistry.Delivery delivery = catalog.sessions().signal(id, signal, catalog.sessionOwner());
        if (!delivery.isFound()) {
            for (long node : delivery.silentNodes()) {
                catalog.execution().terms().session().warn("session " + id + " may be on node " + node
                        + ", which has not responded or runs an earlier release");
            }
        }
        return delivery.isFound();
    }

    private static @Nullable String setting(CatalogSnapshot catalog, Arguments a) {
        String value = catalog.setting(a.text(0));
        if (value == null && !(a.count() > 1 && a.isTrue(1))) {
            throw SqlState.UNDEFINED_SETTING.failure("unrecognized configuration parameter \"" + a.text(0) + "\"");
        }
        return value;
    }

    private static String assign(CatalogSnapshot catalog, Arguments a) {
        if (a.isNull(0)) {
            throw SqlState.NULL_NOT_ALLOWED.failure("set_config requires a parameter name");
        }
        return catalog.assign(a.text(0), a.isNull(1) ? null : a.text(1), a.isTrue(2));
    }

    private static @Nullable String sleep(CatalogSnapshot catalog, Arguments a) {
        if (a.isNull(0)) {
            return null;
        }
        catalog.execution().cancellation().sleep((long) (a.real(0) * 1e9));
        return "";
    }
}
