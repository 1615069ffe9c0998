package io.nokv.sql.dataset;

import io.nokv.sql.api.Column;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.exec.Execution;
import io.nokv.sql.exec.SessionRandom;
import io.nokv.sql.expr.Expr;
import io.nokv.sql.expr.Frame;
import io.nokv.sql.expr.PathGlob;
import io.nokv.sql.expr.Values;
import io.nokv.sql.table.RowKeyRange;
import io.nokv.sql.typing.Computed;
import io.nokv.sql.typing.Effect;
import io.nokv.sql.typing.FunctionTable;
import io.nokv.sql.typing.Resolution;
import io.nokv.sql.typing.Signature;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** The functions that select, shard and sample sets of files. */
public final class DatasetFunctions {
    public static final String PATH_MATCHES = "PATH_MATCHES";
    /** The filter of TABLESAMPLE. Its arguments are the key of a row, a percentage, and optionally a seed. */
    public static final String SAMPLED = "nokv_sampled";
    private static final Column.Type TEXT = Column.Type.VARCHAR;
    private static final Column.Type DOUBLE = Column.Type.DOUBLE;
    private static final Column.Type BIGINT = Column.Type.BIGINT;

    private DatasetFunctions() {}

    public static void register(FunctionTable table) {
        table.add(PATH_MATCHES, Signature.of(Column.Type.BOOLEAN, List.of(TEXT, TEXT),
                Resolution.Builder.of(new Computed(PATH_MATCHES, false, (_, operands) -> pathMatches(operands))))
                .asTotal());
        table.addTotal("STABLE_HASH", BIGINT, List.of(TEXT), v -> Hashes.stable((String) v[0]));
        table.addTotal("STABLE_HASH", BIGINT, List.of(TEXT, BIGINT), v -> Hashes.stable(v[1] + ":" + v[0]));
        table.addTotal("HASHTEXT", Column.Type.INTEGER, List.of(TEXT), v -> (int) Hashes.jenkins((String) v[0], 0));
        table.addTotal("HASHTEXTEXTENDED", BIGINT, List.of(TEXT, BIGINT),
                v -> Hashes.jenkins((String) v[0], Values.whole(v[1])));
        table.declaring(Effect.VOLATILE).add("RANDOM", Signature
                .of(DOUBLE, List.of(), Computed.ofSession("RANDOM", (_, frame) -> random(frame).next())).asTotal());
        for (Column.Type type : List.of(Column.Type.INTEGER, BIGINT)) {
            table.declaring(Effect.VOLATILE).add("RANDOM",
                    Signature.of(type, List.of(type, type), Computed.ofSession("RANDOM", (v, frame) -> {
                        long value = between(Values.whole(v[0]), Values.whole(v[1]), random(frame));
                        return type == BIGINT ? (Object) value : (Object) (int) value;
                    })).asTotal());
        }
        table.declaring(Effect.VOLATILE, Effect.CHANGE, Effect.POSTGRES_PLACEMENT).add("SETSEED",
                Signature.of(TEXT, List.of(DOUBLE), Computed.ofSession("SETSEED", (v, frame) -> {
                    double seed = ((Number) v[0]).doubleValue();
                    if (Double.isNaN(seed) || Math.abs(seed) > 1) {
                        throw SqlState.INVALID_PARAMETER
                                .failure("setseed parameter " + seed + " is out of allowed range [-1,1]");
                    }
                    random(frame).setSeed(seed);
                    return "";
                })));
        Resolution.Builder sampled = Resolution.Builder
                .of(new Computed(SAMPLED, true, (_, operands) -> sampled(operands)));
        table.add(SAMPLED, Signature.of(Column.Type.BOOLEAN, List.of(TEXT, DOUBLE), sampled));
        table.add(SAMPLED, Signature.of(Column.Type.BOOLEAN, List.of(TEXT, DOUBLE, DOUBLE), sampled));
        table.addTotal(RowKeyRange.TEST, Column.Type.BOOLEAN, Collections.nCopies(3, Column.Type.VARBINARY),
                v -> RowKeyRange.contains((byte[]) v[0], (byte[]) v[1], (byte[]) v[2]));
        VersionFunctions.register(table.declaring(Effect.PRIVILEGED_READ));
        SourceFunctions.register(table.declaring(Effect.CHANGE));
        SelectionFunctions.register(table);
    }

    static SessionRandom random(Frame frame) {
        return ((Execution) frame).terms().workspace().random();
    }

    /** Returns a uniformly distributed integer within inclusive bounds. */
    private static long between(long low, long high, SessionRandom random) {
        if (low > high) {
            throw SqlState.INVALID_PARAMETER
                    .failure("the lower bound " + low + " of random is greater than the upper bound " + high);
        }
        long span = high - low;
        long offset;
        do {
            long bits = (long) (random.next() * 0x1p32) << Integer.SIZE | (long) (random.next() * 0x1p32);
            offset = span == 0 ? 0 : bits >>> Long.numberOfLeadingZeros(span);
        } while (Long.compareUnsigned(offset, span) > 0);
        return low + offset;
    }

    private static Expr pathMatches(List<Expr> operands) {
        AtomicReference<PathGlob> last = new AtomicReference<>();
        return Computed.strict(operands, (values, _) -> {
            PathGlob glob = last.get();
            if (glob == null || !glob.pattern().equals(values[1])) {
                glob = new PathGlob((String) values[1]);
                last.set(glob);
            }
            return glob.matches((String) values[0]);
        });
    }

    private static Expr sampled(List<Expr> operands) {
        Expr key = operands.getFirst();
        Expr seed = operands.size() > 2 ? operands.get(2) : (_, frame) -> random(frame).next();
        return (row, frame) -> {
            if (!(operands.get(1).eval(row, frame) instanceof Number percent
                    && percent.doubleValue() >= 0 && percent.doubleValue() <= 100)) {
                throw SqlState.INVALID_SAMPLE.failure("the percentage of TABLESAMPLE must be between 0 and 100");
            }
            if (!((operands.size() > 2 ? seed.eval(row, frame) : frame.once(seed)) instanceof Number given)) {
                throw SqlState.INVALID_SAMPLE_SEED.failure("the seed of TABLESAMPLE REPEATABLE cannot be NULL");
            }
            long hash = Hashes.jenkins((String) key.eval(row, frame), 0);
            long salt = SessionRandom.mix(Double.doubleToLongBits(given.doubleValue() + 0.0));
            return SessionRandom.fraction(SessionRandom.mix(hash ^ salt)) * 100 < percent.doubleValue();
        };
    }
}
