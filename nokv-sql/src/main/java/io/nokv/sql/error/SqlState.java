package io.nokv.sql.error;

import io.nokv.fsmeta.api.Reason;
import io.nokv.sql.api.SqlFailure;
import org.apache.calcite.sql.SqlNode;
import org.apache.calcite.sql.parser.SqlParserPos;

/**
 * Every SQLSTATE of this engine. Codes follow PostgreSQL where it has one; class NS is the namespace's own. The name is
 * the stable reason that clients see beside the code. The manual is generated from the comments of the constants. A constant without
 * a comment means the same as the {@link Reason} of its name, or else as in PostgreSQL.
 */
public enum SqlState {
    // Statement text.
    SYNTAX_ERROR("42601"),
    UNDEFINED_TABLE("42P01"),
    DUPLICATE_TABLE("42P07"),
    UNDEFINED_COLUMN("42703"),
    UNDEFINED_FUNCTION("42883"),
    DUPLICATE_ALIAS("42712"),
    DUPLICATE_COLUMN("42701"),
    AMBIGUOUS_COLUMN("42702"),
    AMBIGUOUS_TABLE("42P09"),
    GROUPING_ERROR("42803"),
    INVALID_COLUMN_REFERENCE("42P10"),
    DATATYPE_MISMATCH("42804"),
    INVALID_RECURSION("42P19"),
    INDETERMINATE_PARAMETER("42P18"),
    UNDEFINED_PARAMETER("42P02"),
    UNDEFINED_OBJECT("42704"),
    UNDEFINED_SETTING("42704"),
    NOT_PERMITTED("42501"),
    /** The statement uses unsupported syntax. */
    NOT_SUPPORTED("0A000"),
    /** The columns of a prepared statement's result have changed. Prepare it again. PostgreSQL clients receive the reason as {@code RevalidateCachedQuery}. */
    RESULT_TYPE_CHANGED("0A000"),
    INVALID_TABLE_DEFINITION("42P16"),
    WRONG_OBJECT_TYPE("42809"),
    /** The statement is too deep or complex, or planning took too long. */
    STATEMENT_TOO_COMPLEX("54001"),
    /** The statement exceeds a limit. */
    LIMIT_EXCEEDED("54000"),
    WINDOWING_ERROR("42P20"),
    DUPLICATE_OBJECT("42710"),
    INVALID_SCHEMA("3F000"),
    TOO_MANY_COLUMNS("54011"),
    INVALID_FOREIGN_KEY("42830"),
    /** A table was altered after the statement was planned. The server normally plans it again by itself. Retry the transaction. */
    STALE_DEFINITION("40001"),

    // Roles.
    /** A primary key's index, a column's sequence, or a role whose members would lose privileges cannot be dropped. */
    DEPENDENT_OBJECTS("2BP01"),
    /** A role would be a member of itself. */
    INVALID_GRANT("0LP01"),

    // Data.
    DIVISION_BY_ZERO("22012"),
    INVALID_SAMPLE("2202H"),
    INVALID_SAMPLE_SEED("2202G"),
    STRING_TOO_LONG("22001"),
    NUMERIC_OUT_OF_RANGE("22003"),
    INVALID_TEXT("22P02"),
    INVALID_PARAMETER("22023"),
    INVALID_DATETIME("22007"),
    DATETIME_OVERFLOW("22008"),
    NULL_NOT_ALLOWED("22004"),
    INVALID_ESCAPE("22025"),
    INVALID_REGULAR_EXPRESSION("2201B"),
    INVALID_FRAME_OFFSET("22013"),
    CARDINALITY_VIOLATION("21000"),
    DATA_EXCEPTION("22000"),
    ARRAY_SUBSCRIPT("2202E"),
    UNTRANSLATABLE_CHARACTER("22P05"),
    NOT_NULL_VIOLATION("23502"),
    SEQUENCE_EXHAUSTED("2200H"),
    GENERATED_ALWAYS("428C9"),
    CHECK_VIOLATION("23514"),
    FOREIGN_KEY_VIOLATION("23503"),
    /**
     * {@code currval} was called before {@code nextval}, a directory lacks changes of its source, or the version of a time is unknown because
     * the clock was wrong.
     */
    WRONG_OBJECT_STATE("55000"),

    // Transactions and sessions.
    ACTIVE_TRANSACTION("25001"),
    /** {@code commit()} was called in autocommit mode, or a parallel scan used a function with side effects. */
    INVALID_TRANSACTION_STATE("25000"),
    /** The transaction, session or database accepts no writes. */
    READ_ONLY_TRANSACTION("25006"),
    NO_ACTIVE_TRANSACTION("25P01"),
    FAILED_TRANSACTION("25P02"),
    /**
     * A result was closed before its last row. Or {@code FETCH} names a statement that is not a query, or a cursor that was declared again
     * after the {@code FETCH} was prepared.
     */
    INVALID_CURSOR_STATE("24000"),
    CONFLICT("40001"),
    DEADLOCK("40P01"),
    LOCK_NOT_AVAILABLE("55P03"),
    /** The session is closed. */
    SESSION_CLOSED("08003"),
    NOT_AUTHENTICATED("28000"),
    UNKNOWN_OUTCOME("08007"),

    // Resources and intervention.
    CANCELLED("57014"),
    /** Data that cannot spill to disk exceeds a memory limit. */
    OUT_OF_MEMORY("53200"),
    OVERLOADED("53000"),
    NO_SPACE("53100"),
    /** Temporary files would exceed {@code jdbc.tempFileBytes}. */
    TEMP_FILE_LIMIT("53400"),
    LOCKED("55006"),
    IO_ERROR("58030"),
    CORRUPTION("XX001"),
    INTERNAL("XX000"),
    /** The database is closing. */
    SHUTDOWN("57P01"),
    /** The node is cut off from its cluster. Connect to another. */
    CANNOT_CONNECT_NOW("57P03"),

    // The namespace.
    ALREADY_EXISTS("23505"),
    NOT_FOUND("NSENT"),
    NOT_EMPTY("NSNEM"),
    QUOTA_EXCEEDED("NSDQT"),
    NOT_A_DIRECTORY("NSNDR"),
    IS_A_DIRECTORY("NSISD"),
    INVALID_NAME("NSNAM"),
    NAME_TOO_LONG("NSNTL"),
    PATH_TOO_LONG("NSPTL"),
    INTO_ITSELF("NSLOP"),
    CROSS_MOUNT("NSXDV"),
    TOO_MANY_LINKS("NSMLK"),
    TOO_MANY_SYMLINKS("NSSYM"),
    MOUNT_NOT_FOUND("NSMNT"),
    MOUNT_RETIRED("NSMRT"),
    MOUNT_CONFLICT("NSMCF"),
    SNAPSHOT_NOT_FOUND("NSSNF"),
    SESSION_NOT_FOUND("NSSES"),
    BLOB_NOT_FOUND("NSBNF"),
    CONTENT_CHANGED("NSCCH"),
    INDEX_NOT_FOUND("42704"),
    XATTR_NOT_FOUND("NSXNF"),
    VERSION_TOO_OLD("NSOLD"),
    VERSION_IN_FUTURE("NSFUT"),
    WATCH_EXPIRED("NSWEX"),
    WATCH_OVERFLOW("NSWOV"),
    CHANGES_LOST("NSLST"),
    FENCED("NSFEN"),
    CONDITION_FAILED("NSCND"),
    PERMISSION_DENIED("NSACC"),
    OPERATION_NOT_PERMITTED("NSPRM");

    private final String code;

    SqlState(String code) {
        this.code = code;
    }

    /** Five characters, never 00000. */
    public String code() {
        return code;
    }

    public SqlFailure failure(String message) {
        return new SqlFailure(code, name(), message, null);
    }

    /** @param cause what lies below, or null; never shown to a client */
    public SqlFailure failure(String message, Throwable cause) {
        return new SqlFailure(code, name(), message, cause);
    }

    /** Returns a failure at a position of the statement. */
    public SqlFailure failure(String message, SqlParserPos position) {
        return failure(message).at(position.getLineNum(), position.getColumnNum());
    }

    /** Returns a failure at the position of a node. */
    public SqlFailure failure(String message, SqlNode node) {
        return failure(message, node.getParserPosition());
    }

    /** The state a refusal of the namespace shows as. */
    public static SqlState of(Reason reason) {
        return switch (reason) {
            case NOT_FOUND -> NOT_FOUND;
            case ALREADY_EXISTS -> ALREADY_EXISTS;
            case NOT_A_DIRECTORY -> NOT_A_DIRECTORY;
            case IS_A_DIRECTORY -> IS_A_DIRECTORY;
            case NOT_EMPTY -> NOT_EMPTY;
            case INVALID_NAME -> INVALID_NAME;
            case NAME_TOO_LONG -> NAME_TOO_LONG;
            case PATH_TOO_LONG -> PATH_TOO_LONG;
            case INTO_ITSELF -> INTO_ITSELF;
            case CROSS_MOUNT -> CROSS_MOUNT;
            case TOO_MANY_LINKS -> TOO_MANY_LINKS;
            case TOO_MANY_SYMLINKS -> TOO_MANY_SYMLINKS;
            case QUOTA_EXCEEDED -> QUOTA_EXCEEDED;
            case NOT_PERMITTED -> NOT_PERMITTED;
            case NOT_AUTHENTICATED -> NOT_AUTHENTICATED;
            case XATTR_NOT_FOUND -> XATTR_NOT_FOUND;
            case MOUNT_NOT_FOUND -> MOUNT_NOT_FOUND;
            case MOUNT_RETIRED -> MOUNT_RETIRED;
            case MOUNT_CONFLICT -> MOUNT_CONFLICT;
            case SNAPSHOT_NOT_FOUND -> SNAPSHOT_NOT_FOUND;
            case SESSION_NOT_FOUND -> SESSION_NOT_FOUND;
            case BLOB_NOT_FOUND -> BLOB_NOT_FOUND;
            case CONTENT_CHANGED -> CONTENT_CHANGED;
            case INDEX_NOT_FOUND -> INDEX_NOT_FOUND;
            case VERSION_TOO_OLD -> VERSION_TOO_OLD;
            case VERSION_IN_FUTURE -> VERSION_IN_FUTURE;
            case WATCH_EXPIRED -> WATCH_EXPIRED;
            case WATCH_OVERFLOW -> WATCH_OVERFLOW;
            case CHANGES_LOST -> CHANGES_LOST;
            case FENCED -> FENCED;
            case CONDITION_FAILED -> CONDITION_FAILED;
            case PERMISSION_DENIED -> PERMISSION_DENIED;
            case OPERATION_NOT_PERMITTED -> OPERATION_NOT_PERMITTED;
            case INVALID_ARGUMENT, REQUEST_ID_REUSED -> INVALID_PARAMETER;
            case TOO_LARGE -> LIMIT_EXCEEDED;
            case READ_ONLY -> READ_ONLY_TRANSACTION;
            case CONFLICT -> CONFLICT;
            case OVERLOADED -> OVERLOADED;
            case TIMEOUT, CANCELLED -> CANCELLED;
            case UNKNOWN_OUTCOME -> UNKNOWN_OUTCOME;
            case NO_SPACE -> NO_SPACE;
            case LOCKED -> LOCKED;
            case CORRUPTION -> CORRUPTION;
            case IO_ERROR -> IO_ERROR;
            case CLOSED -> SHUTDOWN;
            case UNSUPPORTED -> NOT_SUPPORTED;
            case INTERNAL -> INTERNAL;
        };
    }
}
