package io.nokv.system.expressions;

import java.util.Arrays;
import java.util.regex.Pattern;

/** The documented limits because of which NoKV rejects an expression that PostgreSQL evaluates. */
enum ExpectedRejection {
    NON_FINITE_NUMERIC("22003 (NaN|-?Infinity) does not fit into DECIMAL", "NaN|Infinity"),
    INFINITE_INTERVAL("22008 interval out of range", "Infinity"),
    SMALLEST_INTERVAL("22008 interval out of range", "make_interval.*-2147483648"),
    LARGE_POWER("22003 the argument of POWER is out of range", "\\^|pow"),
    ROUNDED_INTEGER("22003 -?\\d+ does not fit into (SMALLINT|INTEGER|BIGINT)", "round\\("),
    LARGE_SUM("22003 the result of SUM is out of range for type BIGINT", "922337203685477580"),
    ROW_IN_FROM("0A000 row values are not supported here", "FROM .*row_to_json\\(");

    private final Pattern error;
    private final Pattern input;

    /**
     * @param error the SQLSTATE and the beginning of the message
     * @param input a part of the statement or of its parameters
     */
    ExpectedRejection(String error, String input) {
        this.error = Pattern.compile(error);
        this.input = Pattern.compile(input);
    }

    static boolean includes(Node.Sql sql, Result failure) {
        String input = sql.nokv() + sql.parameters().stream().map(Node.Parameter::value).toList();
        return Arrays.stream(values())
                .anyMatch(each -> each.error.matcher(failure.state() + " " + failure.message()).lookingAt()
                        && each.input.matcher(input).find());
    }
}
