package io.nokv.sql.exec.region;

import io.nokv.base.codec.ByteReader;
import io.nokv.base.codec.ByteWriter;
import io.nokv.base.error.NokvException;
import io.nokv.base.memory.MemoryPool;
import io.nokv.base.port.Ports;
import io.nokv.fsmeta.api.LocalNamespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.RegionScans;
import io.nokv.sql.api.SqlFailure;
import io.nokv.sql.exec.Cursor;
import io.nokv.sql.exec.EffectScope;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.Fragment;
import io.nokv.sql.exec.MeasuredOperator;
import io.nokv.sql.exec.OuterSlots;
import io.nokv.sql.exec.ReadRequest;
import io.nokv.sql.exec.ScanExtent;
import io.nokv.sql.exec.StatementFragments;
import io.nokv.sql.expr.ObjectNames;
import io.nokv.sql.expr.ValueCodec;
import io.nokv.sql.type.Dialect;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the fragments of other nodes' statements, and defines their messages. It declines a fragment that fails for any reason. The gateway then runs that
 * part itself, and so meets an error at the same row as a single server would, or not at all. Thread-safe.
 *
 * <pre>
 * request = text varint:number u64:digest mount user zone u8:postgres u64:now u64:statementTime u8:postgresMode u8:re2 parameters extent varint:pageBytes
 *           [relations]
 * result  = (varint:rows varint:nanos [varint:cached])* row*
 * </pre>
 *
 * The parameters end with the values of the scan's {@linkplain Fragment.Scan#subQueries subqueries}.
 */
public final class FragmentRunner implements RegionScans.Program {
    private static final System.Logger LOG = System.getLogger(FragmentRunner.class.getName());
    /** A call stops scanning after this time, or when it holds so much memory, and the next call continues. */
    private static final long SLICE_NANOS = 500_000_000L;
    private static final long SLICE_MEMORY_BYTES = 4 << 20;
    /** Bounds the work for a single block of rows, which a cancelled statement cannot stop. */
    private static final long TIMEOUT_NANOS = 20_000_000_000L;
    private static final int MAX_RESULT_BYTES = 16 << 20;
    private static final int STEPS_PER_CLOCK_READ = 16;

    /** A fragment has no session and must not read more than its scan, because no rights are checked here. These objects fail on any use, except that the view
     * reports its kind of store. */
    private static final LocalNamespace NO_NAMESPACE = unavailable(LocalNamespace.class);
    private static final NamespaceView NO_VIEW = (NamespaceView) Proxy.newProxyInstance(
            FragmentRunner.class.getClassLoader(), new Class<?>[]{NamespaceView.class},
            (_, method, _) -> method.getName().equals("hasRegions") ? (Object) true : needsSession());
    private static final ObjectNames NO_NAMES = unavailable(ObjectNames.class);
    @SuppressWarnings("unchecked")
    private static final Map<String, String> NO_SETTINGS = unavailable(Map.class);

    /** The values of one request. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Call(Object[] session, Object[] parameters, ScanExtent extent, int pageBytes) {}

    private final BiFunction<StatementFragments.Text, byte[], StatementFragments> planner;
    private final Ports ports;
    private final MemoryPool memory;

    public FragmentRunner(BiFunction<StatementFragments.Text, byte[], StatementFragments> planner, Ports ports,
            MemoryPool memory) {
        this.planner = planner;
        this.ports = ports;
        this.memory = memory;
    }

    private static <T> T unavailable(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(FragmentRunner.class.getClassLoader(), new Class<?>[]{type},
                (_, _, _) -> needsSession()));
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // It never returns.
    private static <T> T needsSession() {
        throw new IllegalStateException("a query fragment cannot run on a remote node, because it uses session state");
    }

    /** Returns the part of the request that is the same for all calls of an execution, or null if a parameter or a subquery's value cannot be sent. */
    static byte @Nullable [] request(Fragment fragment, Execution x) {
        Object[] parameters = parametersAndSubQueries(fragment, x);
        if (parameters == null) {
            return null;
        }
        ByteWriter out = new ByteWriter();
        fragment.statement().text().write(out);
        out.varint(fragment.number()).u64(fragment.digest());
        ValueCodec.writeRow(out, new Object[]{x.mount(), x.user(), x.zone().getId(), x.isOfPostgres(), x.nowMillis(),
                x.statementMillis(), true, false});
        try {
            ValueCodec.writeRow(out, parameters);
        } catch (ValueCodec.UnsupportedValueException _) {
            return null;
        }
        return out.finish();
    }

    /** Returns null if a subquery fails. The caller then evaluates the conditions itself, so the statement fails only if a row needs that value. */
    private static Object @Nullable [] parametersAndSubQueries(Fragment fragment, Execution x) {
        List<Fragment.SubQueryValue> subQueries = fragment.scan().subQueries();
        int first = x.parameters().length;
        Object[] values = Arrays.copyOf(x.parameters(), first + subQueries.size());
        try {
            for (int i = 0; i < subQueries.size(); i++) {
                values[first + i] = subQueries.get(i).value().eval(null, x);
            }
            return values;
        } catch (SqlFailure | ArithmeticException | NamespaceException e) {
            if (isInterruption(e)) {
                throw e;
            }
            return null;
        }
    }

    /** Returns whether a failure is caused by a cancellation, a timeout or an outage, and not by the query or its data. */
    private static boolean isInterruption(RuntimeException e) {
        return e instanceof NamespaceException namespace
                ? !namespace.reason().isConclusive()
                : e instanceof SqlFailure failure && failure.sqlState().startsWith("57");
    }

    private static Map<Integer, Object> subQueryValues(Fragment fragment, Object[] parameters) {
        List<Fragment.SubQueryValue> subQueries = fragment.scan().subQueries();
        Map<Integer, Object> values = new HashMap<>();
        for (int i = 0; i < subQueries.size(); i++) {
            values.put(subQueries.get(i).slot(), parameters[parameters.length - subQueries.size() + i]);
        }
        return values;
    }

    /** Returns the request of one call. */
    static byte[] forCall(Fragment fragment, byte[] request, ScanExtent extent, int pageBytes) {
        ByteWriter out = new ByteWriter(request.length + 64).raw(request);
        extent.write(out);
        return out.varint(pageBytes).raw(fragment.statement().relations()).finish();
    }

    /** Returns the rows of a result, and adds its counts to those of the measured operators. */
    static Cursor rows(Fragment fragment, byte[] result, Execution x) {
        ByteReader in = new ByteReader(result);
        for (MeasuredOperator operator : fragment.measured()) {
            operator.counts(x).add(in.varint(), in.varint());
            if (fragment.scan().countsCachedRows()) {
                operator.counts(x).addCached(in.varint());
            }
        }
        return new Cursor() {
            @Override
            public Object @Nullable [] next() {
                return in.remaining() == 0 ? null : ValueCodec.readRow(in);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public byte @Nullable [] run(NamespaceView view, byte[] request, Consumer<BooleanSupplier> stopWhen) {
        try {
            ByteReader in = new ByteReader(request);
            StatementFragments.Text text = StatementFragments.Text.read(in);
            int number = in.varint(Integer.MAX_VALUE);
            long digest = in.u64();
            Call call = new Call(ValueCodec.readRow(in), ValueCodec.readRow(in), ScanExtent.read(in),
                    in.varint(MAX_RESULT_BYTES));
            byte[] relations = in.rest();
            Fragment fragment = hasRemovedRules(call.session, text, relations)
                    ? null
                    : planner.apply(text, relations).find(number, digest);
            return fragment == null ? null : run(fragment, view, call, stopWhen);
        } catch (RuntimeException | StackOverflowError e) {
            if (e instanceof NamespaceException && e.getCause() instanceof NokvException below
                    && below.code().retryable()) {
                // The region has moved or lost its leader. The gateway sends the call again.
                throw below;
            }
            LOG.log(System.Logger.Level.DEBUG, "part of a distributed query failed on this node; "
                    + "the client's node will execute that part instead", e);
            return null;
        }
    }

    /**
     * Returns whether the result could depend on rules that only a session of release 0.9.0 can have: no PostgreSQL
     * mode, or RE2 for every regular expression.
     */
    private static boolean hasRemovedRules(Object[] session, StatementFragments.Text text, byte[] relations) {
        return !(Boolean) session[6] || ((Boolean) session[7] && (Dialect.mayUseRegex(text.sql())
                || Dialect.mayUseRegex(new String(relations, StandardCharsets.ISO_8859_1))));
    }

    private byte @Nullable [] run(Fragment fragment, NamespaceView view, Call call,
            Consumer<BooleanSupplier> stopWhen) {
        Object[] session = call.session;
        Execution.Terms terms = new Execution.Terms((String) session[0], (String) session[1],
                ZoneId.of((String) session[2]), (Boolean) session[3],
                TIMEOUT_NANOS, memory, EffectScope.AUTOCOMMIT, Integer.MAX_VALUE, FragmentRunner::needsSession,
                NO_SETTINGS, FragmentRunner::needsSession, null, null, null, null, NO_NAMES, null);
        try (Execution x = new Execution(NO_NAMESPACE, NO_VIEW, ports, terms, call.parameters,
                OuterSlots.NONE)) {
            x.adopt((Long) session[4], (Long) session[5]);
            x.adoptSubQueries(subQueryValues(fragment, call.parameters));
            ScanExtent.Slice slice = new ScanExtent.Slice(view, List.of(call.extent), false);
            ByteWriter rows = new ByteWriter();
            stopWhen.accept(isFull(x, rows, call.pageBytes));
            try (Cursor cursor = x.open(fragment.rows(), ReadRequest.ORDERED, fragment.scan(), slice)) {
                for (Object[] row = cursor.next(); row != null; row = cursor.next()) {
                    ValueCodec.writeRow(rows, row);
                    if (rows.size() > MAX_RESULT_BYTES) {
                        return null;
                    }
                }
            }
            ByteWriter result = new ByteWriter(rows.size() + 16);
            for (MeasuredOperator operator : fragment.measured()) {
                result.varint(operator.counts(x).rows()).varint(operator.counts(x).nanos());
                if (fragment.scan().countsCachedRows()) {
                    result.varint(operator.counts(x).cached());
                }
            }
            return result.raw(rows.array(), 0, rows.size()).finish();
        }
    }

    private static BooleanSupplier isFull(Execution x, ByteWriter rows, int pageBytes) {
        long begun = x.monotonicNanos();
        int[] steps = {0};
        return () -> rows.size() >= pageBytes || x.budget().used() >= SLICE_MEMORY_BYTES
                || (++steps[0] % STEPS_PER_CLOCK_READ == 0 && x.monotonicNanos() - begun >= SLICE_NANOS);
    }
}
