package io.nokv.system.expressions;

import io.nokv.sql.api.Column;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.type.DataType;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The test of whether NoKV's result is PostgreSQL's. It allows only the differences in docs/reference/sql.
 *
 * @param binary whether the values were sent in binary
 */
record Agreement(ZoneId zone, boolean overJdbc, boolean binary) {
    private static final int INT2 = 21;
    private static final int INT4 = 23;
    private static final int TEXT = 25;
    private static final int FLOAT4 = 700;
    private static final int FLOAT8 = 701;
    private static final int TEXT_ARRAY = 1009;
    private static final int TIMESTAMP = 1114;
    private static final int TIMESTAMPTZ = 1184;
    /** NoKV describes every text as varchar. */
    private static final Map<Integer, Integer> TEXTS = Map.of(1043, TEXT, 1042, TEXT, 19, TEXT, 1015, TEXT_ARRAY, 1014,
            TEXT_ARRAY);

    boolean holds(Result nokv, Result postgres) {
        if (nokv.types().size() != postgres.types().size() || nokv.rows().size() != postgres.rows().size()) {
            return false;
        }
        for (int i = 0; i < nokv.types().size(); i++) {
            if (!isSameType(plain(nokv.types().get(i)), plain(postgres.types().get(i)))) {
                return false;
            }
        }
        for (int i = 0; i < nokv.parameters().size(); i++) {
            if (plain(nokv.parameters().get(i)) != plain(postgres.parameters().get(i))) {
                return false;
            }
        }
        List<List<String>> unmatched = new ArrayList<>(postgres.rows());
        for (List<String> row : nokv.rows()) {
            int match = IntStream.range(0, unmatched.size()).filter(other -> IntStream.range(0, row.size()).allMatch(
                    i -> isSameValue(row.get(i), plain(nokv.types().get(i)), unmatched.get(other).get(i),
                            plain(postgres.types().get(i)))))
                    .findFirst().orElse(-1);
            if (match < 0) {
                return false;
            }
            unmatched.remove(match);
        }
        return true;
    }

    private static int plain(int oid) {
        return TEXTS.getOrDefault(oid, oid);
    }

    private boolean isSameType(int nokv, int postgres) {
        // Allowed: result-types
        return nokv == postgres || switch (postgres) {
            case INT2 -> nokv == INT4 && overJdbc;
            case FLOAT4 -> nokv == FLOAT8 && overJdbc;
            case TIMESTAMP -> nokv == TIMESTAMPTZ && overJdbc;
            default -> false;
        };
    }

    private boolean isSameValue(String nokv, int nokvType, String postgres, int postgresType) {
        if (nokv == null || postgres == null) {
            return nokv == null && postgres == null;
        }
        if (postgresType == FLOAT8 || postgresType == FLOAT4) {
            double a = number(nokv);
            double b = number(postgres);
            // Allowed: rounded-numbers
            // Equal numbers of the same type must have the same text.
            return (a == b || (Double.isNaN(a) && Double.isNaN(b)))
                    ? nokv.equals(postgres) || nokvType != postgresType || binary
                    : Math.abs(a - b) <= Math.abs(b) * (postgresType == FLOAT4 ? 1e-6 : 1e-13);
        }
        if (binary && Objects.requireNonNull(DataTypes.ofOid(postgresType)).id().element() != null) {
            // The second word may be set for an array without NULLs, and the third is the type of the elements.
            return nokv.substring(0, 8).equals(postgres.substring(0, 8))
                    && nokv.substring(24).equals(postgres.substring(24));
        }
        if (postgresType == TIMESTAMP && nokvType == TIMESTAMPTZ) {
            DataType instants = DataTypes.of(Column.Type.TIMESTAMP);
            return nokv.equals(instants.format(instants.parse(postgres, zone), zone));
        }
        return nokv.equals(postgres);
    }

    private double number(String value) {
        if (!binary) {
            return Double.parseDouble(value);
        }
        long bits = Long.parseUnsignedLong(value, 16);
        return value.length() == 8 ? Float.intBitsToFloat((int) bits) : Double.longBitsToDouble(bits);
    }
}
