package io.nokv.sql.dataset;

import io.nokv.fsmeta.api.SnapshotInfo;
import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.SnapshotPaths;
import io.nokv.sql.exec.VersionTime;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.TimeValues;
import io.nokv.sql.expr.Values;
import io.nokv.sql.type.Interval;
import io.nokv.sql.typing.Coercions;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Operand;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Resolver;
import io.nokv.sql.typing.Signature;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlUtil;
import org.jspecify.annotations.Nullable;

/** The functions that turn a snapshot label or a time into a version. */
public final class VersionFunctions {
    /** VERSION_OF as the parser wraps it around each argument that is a version. */
    public static final String VERSION = "nokv_version";
    /** Makes the period of a snapshot scan from a version. */
    public static final String AS_PERIOD = "nokv_version_period";

    /** Converts a duration to seconds. */
    public static final String SECONDS = "nokv_seconds";
    private static final long HOURS_PER_YEAR = 8_766;
    private static final Column.Type TEXT = Column.Type.VARCHAR;
    private static final Column.Type BIGINT = Column.Type.BIGINT;

    private record Request(String text, @Nullable String place, boolean isArgument) {}

    private VersionFunctions() {}

    static void register(FunctionTable table) {
        for (String name : List.of("VERSION_OF", VERSION)) {
            table.add(name, VersionFunctions::number);
            for (Column.Type given : List.of(TEXT, Column.Type.TIMESTAMP)) {
                Resolution.Builder version = Computed.ofSession("VERSION_OF",
                        (arguments, frame) -> version(arguments, frame, name.equals(VERSION)));
                table.add(name, Signature.of(BIGINT, List.of(given), version));
                table.add(name, Signature.of(BIGINT, List.of(given, TEXT), version));
            }
        }
        for (List<Column.Type> parameters : List.of(List.of(TEXT, BIGINT), List.of(TEXT, BIGINT, BIGINT))) {
            table.add("SNAPSHOT_VERSION", Signature.of(BIGINT, parameters,
                    Computed.ofSession("SNAPSHOT_VERSION", VersionFunctions::ofSnapshot)));
        }
        table.add(AS_PERIOD, Signature.of(Column.Type.TIMESTAMP, List.of(BIGINT),
                Computed.ofSession("VERSION", (v, frame) -> period(Values.whole(v[0]), (Execution) frame))));
        table.add(SECONDS, VersionFunctions::number);
        table.add(SECONDS, BIGINT, List.of(Column.Type.INTERVAL), v -> seconds((Interval) v[0]));
        table.add("SNAPSHOT_EXPIRY", Signature.of(Column.Type.TIMESTAMP, List.of(TEXT, BIGINT, BIGINT),
                Computed.ofSession("SNAPSHOT_EXPIRY", VersionFunctions::expiry)));
    }

    /** Counts 30 days for a month and 365.25 days for a year, as {@code extract(epoch FROM interval)} does. */
    private static long seconds(Interval interval) {
        long hours = (interval.months() / 12) * HOURS_PER_YEAR + 24L * Interval.MONTH_DAYS * (interval.months() % 12);
        return hours * 3_600 + Math.ceilDiv(interval.millis(), 1_000);
    }

    /** Passes a number or a NULL on as it is. */
    private static @Nullable Resolution number(Resolver resolver, List<Operand> operands) {
        if (operands.isEmpty() || operands.size() > 2) {
            return null;
        }
        Operand first = operands.getFirst();
        boolean isNull = SqlUtil.isNullLiteral(first.node(), false);
        if (!isNull && !Coercions.isNumber(first.id())) {
            return null;
        }
        RelDataType type = isNull ? resolver.nullable(resolver.type(BIGINT), true) : resolver.typeOf(first);
        return new Resolution(List.of(type, resolver.type(TEXT)).subList(0, operands.size()), type,
                (_, _, values) -> values.getFirst());
    }

    /** @param isArgument whether the version goes to a table function, which can follow a renamed directory */
    private static Object version(Object[] arguments, Frame frame, boolean isArgument) {
        if (arguments[0] instanceof Number time) {
            return frame.versionAsOf(TimeValues.millis(time));
        }
        Execution x = (Execution) frame;
        return x.memos().<Map<Request, Long>>stateOf(Request.class, HashMap::new).computeIfAbsent(
                new Request((String) arguments[0], arguments.length > 1 ? (String) arguments[1] : null, isArgument),
                request -> {
                    VersionNames names = new VersionNames(x.namespace(), x.mount(), x.zone(), x::versionAsOf,
                            x.terms().session()::warn);
                    return request.isArgument
                            ? names.resolve(request.text, request.place,
                                    path -> SnapshotPaths.of(x).resolve(request.text, path))
                            : names.resolve(request.text, request.place);
                });
    }

    private static Object ofSnapshot(Object[] arguments, Frame frame) {
        Execution x = (Execution) frame;
        BoundLabel label = new BoundLabel((String) arguments[0], Values.whole(arguments[1]),
                arguments.length > 2 ? Values.whole(arguments[2]) : 0);
        return x.memos().<Map<BoundLabel, Long>>stateOf(BoundLabel.class, HashMap::new).computeIfAbsent(label,
                _ -> label.resolve(x.namespace(), x.mount()));
    }

    private static long period(long version, Execution x) {
        if (version != 0 && version < VersionTime.MIN_VERSION) {
            throw SqlState.VERSION_TOO_OLD.failure("version " + version + " is too old to be read"
                    + "; specify a version within the retention period, or that of a snapshot");
        }
        return -(version == 0 ? x.views().current().version() : version);
    }

    private static @Nullable Object expiry(Object[] key, Frame frame) {
        Execution x = (Execution) frame;
        return x.memos().<Map<Object, Map<List<Long>, Long>>>stateOf(SnapshotInfo.class, HashMap::new)
                .computeIfAbsent(key[0],
                        mount -> x.views().current().snapshots((String) mount).stream()
                                .filter(each -> each.expiresAtMillis() != 0)
                                .collect(Collectors.toMap(each -> List.of(each.rootInode(), each.readVersion()),
                                        SnapshotInfo::expiresAtMillis)))
                .get(List.of(Values.whole(key[1]), Values.whole(key[2])));
    }
}
