package io.nokv.sql.error;

import io.nokv.base.error.NodeIsolated;
import io.nokv.base.error.NokvException;
import io.nokv.base.memory.MemoryExhausted;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.sql.api.SqlFailure;
import java.nio.charset.UnsupportedCharsetException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.apache.calcite.runtime.CalciteContextException;
import org.apache.calcite.runtime.CalciteException;

/** Turns whatever a statement ran into into one {@link SqlFailure}. */
public final class SqlErrors {
    private static final System.Logger LOG = System.getLogger("io.nokv.sql");

    /** Validator messages, by their fixed English parts, and what they mean. First match wins. */
    private static final Object[][] MEANINGS = {{"Object '.*' not found", SqlState.UNDEFINED_TABLE},
            {"Table '.*' not found", SqlState.UNDEFINED_TABLE},
            {"Column '.*' not found", SqlState.UNDEFINED_COLUMN},
            {"Unknown (?:identifier|datatype name)", SqlState.UNDEFINED_OBJECT},
            {"Unknown field", SqlState.UNDEFINED_COLUMN}, {"Unknown target column", SqlState.UNDEFINED_COLUMN},
            {"Column '.*' is ambiguous", SqlState.AMBIGUOUS_COLUMN},
            {"is assigned more than once|Duplicate (?:column|name)", SqlState.DUPLICATE_COLUMN},
            {"No match found for function signature", SqlState.UNDEFINED_FUNCTION},
            {"not supported for dialect|Invalid number of arguments to function", SqlState.UNDEFINED_FUNCTION},
            {"Illegal use of dynamic parameter", SqlState.INDETERMINATE_PARAMETER},
            {"is not being grouped|Aggregate expression|Aggregate expressions|must not contain aggregate|illegal in",
                    SqlState.GROUPING_ERROR},
            {"Illegal (?:TIMESTAMP|DATE|TIME|INTERVAL) literal", SqlState.INVALID_DATETIME},
            {"out of range|overflow", SqlState.NUMERIC_OUT_OF_RANGE},
            {"Cannot apply|cannot be cast|Cast function cannot convert|not comparable|Illegal mixing of types"
                    + "|Cannot assign|Type mismatch|Operands .* not comparable|must have compatible types",
                    SqlState.DATATYPE_MISMATCH},
            {"is not a temporal table", SqlState.NOT_SUPPORTED},
            // Calcite's messages for SQL that it can parse but not run.
            {"[Uu]nsupported|not supported|not implemented", SqlState.NOT_SUPPORTED},
            {"does not allow NULLs", SqlState.NOT_NULL_VIOLATION}};
    private static final Pattern[] PATTERNS = new Pattern[MEANINGS.length];

    static {
        for (int i = 0; i < MEANINGS.length; i++) {
            PATTERNS[i] = Pattern.compile((String) MEANINGS[i][0]);
        }
    }

    private SqlErrors() {}

    /** Also as the cause of another exception. */
    public static boolean isStackOverflow(Throwable failure) {
        for (Throwable t = failure; t != null; t = t.getCause()) {
            if (t instanceof StackOverflowError) {
                return true;
            }
        }
        return false;
    }

    /**
     * Never null; a {@link SqlFailure} comes back as it is. Programming errors are logged and shown as internal.
     *
     * @throws WaitFree.WouldWait when that is {@code failure}: the event loop that tried the statement must see it
     */
    public static SqlFailure of(Throwable failure) {
        if (failure instanceof WaitFree.WouldWait retry) {
            throw retry;
        }
        if (isStackOverflow(failure)) {
            return SqlState.STATEMENT_TOO_COMPLEX.failure("the statement is nested too deeply; simplify it", failure);
        }
        for (Throwable t = failure; t != null; t = t.getCause()) {
            switch (t) {
                case SqlFailure known -> {
                    return known;
                }
                case RuntimeException e when e instanceof MemoryExhausted
                        || e.getCause() instanceof MemoryExhausted -> {
                    return SqlState.OUT_OF_MEMORY.failure(e.getMessage(), e);
                }
                case RuntimeException e when e instanceof NodeIsolated || e.getCause() instanceof NodeIsolated -> {
                    // Drivers respond to this state by trying their next host.
                    return SqlState.CANNOT_CONNECT_NOW.failure(NodeIsolated.MESSAGE + "; connect to another node", t);
                }
                case NamespaceException refusal -> {
                    return refusal(refusal.reason(), refusal);
                }
                case NokvException lower -> {
                    return refusal(Reason.of(lower.code()), lower);
                }
                case CalciteContextException validation -> {
                    return validation(validation);
                }
                case UnsupportedCharsetException unknown -> {
                    return SqlState.NOT_SUPPORTED.failure("the character set " + unknown.getCharsetName()
                            + " is not supported", unknown);
                }
                case AssertionError unchecked when String.valueOf(unchecked.getMessage())
                        .endsWith("is not a group expr") -> {
                    // The validator does not check every kind of subquery.
                    return SqlState.GROUPING_ERROR
                            .failure(
                                    "a subquery uses an ungrouped column of the outer query; add the column"
                                            + " to the outer GROUP BY",
                                    unchecked);
                }
                case CalciteException calcite -> {
                    return SqlState.SYNTAX_ERROR.failure(firstLine(calcite.getMessage()), calcite);
                }
                default -> {
                }
            }
        }
        if (failure instanceof OutOfMemoryError) {
            LOG.log(System.Logger.Level.ERROR, "out of memory", failure);
            return SqlState.OUT_OF_MEMORY.failure("out of memory", failure);
        }
        return SqlState.INTERNAL.failure(
                "internal error" + logged("internal error while executing a statement", failure),
                failure);
    }

    /** Numbers failures, so that what a client sees is found in the log of this process. */
    private static final AtomicLong INCIDENTS = new AtomicLong();

    /** Logs {@code failure}, and returns what to tell the client of that. */
    private static String logged(String what, Throwable failure) {
        long incident = INCIDENTS.incrementAndGet();
        LOG.log(System.Logger.Level.ERROR, "incident " + incident + ": " + what, failure);
        return "; for details, search the server log for incident " + incident;
    }

    private static SqlFailure refusal(Reason reason, RuntimeException refusal) {
        String more = switch (reason) {
            case INTERNAL -> logged("internal error in the namespace layer", refusal);
            case CORRUPTION -> logged("damaged data", refusal);
            case IO_ERROR -> logged("storage I/O error", refusal);
            default -> "";
        };
        return SqlState.of(reason).failure(refusal.getMessage() + more, refusal);
    }

    private static SqlFailure validation(CalciteContextException validation) {
        Throwable cause = validation.getCause();
        if (cause instanceof SqlFailure known) {
            return known.at(validation.getPosLine(), validation.getPosColumn());
        }
        String message = firstLine(cause == null || cause.getMessage() == null
                ? validation.getMessage()
                : cause.getMessage());
        SqlState state = SqlState.SYNTAX_ERROR;
        for (int i = 0; i < PATTERNS.length; i++) {
            if (PATTERNS[i].matcher(message).find()) {
                state = (SqlState) MEANINGS[i][1];
                break;
            }
        }
        return state.failure(message, validation).at(validation.getPosLine(), validation.getPosColumn());
    }

    private static String firstLine(String message) {
        if (message == null) {
            return "invalid statement";
        }
        int end = message.indexOf('\n');
        String line = end < 0 ? message : message.substring(0, end).stripTrailing();
        return line.replace("org.apache.calcite.", "");
    }
}
