package io.nokv.sql.session;

import io.nokv.sql.api.Column;
import io.nokv.sql.api.PreparedSql;
import io.nokv.sql.catalog.PostgresType;
import io.nokv.sql.error.SqlState;
import io.nokv.sql.expr.DataTypes;
import io.nokv.sql.parse.SessionCommand;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The executor of the statements PREPARE and EXECUTE. They share their names with the prepared statements of the protocol. */
record PrepareCommands(Preparer preparer, Transaction transaction, PreparedStatements statements) {
    void prepare(SessionCommand.Prepare command) {
        int[] declared = new int[command.types().size()];
        if (declared.length > 0) {
            List<Column> columns = select(command.types().stream().map(type -> "CAST(NULL AS " + type + ")").toList())
                    .columns();
            for (int i = 0; i < declared.length; i++) {
                boolean inferred = command.types().get(i).equalsIgnoreCase("unknown");
                declared[i] = inferred ? 0 : DataTypes.of(columns.get(i).type()).oid();
            }
        }
        statements.add(command.name(), preparer.prepare(command.statement(), declared));
    }

    /** Starts the prepared statement, and leaves its result in the portal of EXECUTE. */
    void execute(SessionCommand.Execute command, Portal portal, boolean last) {
        Statement statement = statements.get(command.name());
        PreparedSql prepared = statement.prepared();
        if (prepared == null || Set.of("CREATE", "ALTER", "DROP", "GRANT", "REVOKE").contains(statement.verb())) {
            throw SqlState.NOT_SUPPORTED.failure("EXECUTE supports only queries, INSERT, UPDATE and DELETE");
        }
        if (!Column.areAlike(statement.columns(), portal.columns)
                || !statement.verb().equals(portal.statement.verb())) {
            throw SqlState.NOT_SUPPORTED.failure(
                    "prepared statement \"" + command.name()
                            + "\" has been replaced since EXECUTE was parsed; prepare the EXECUTE statement again");
        }
        int[] types = statement.types();
        if (types.length != command.arguments().size()) {
            throw SqlState.SYNTAX_ERROR.failure("wrong number of parameters for prepared statement \"" + command.name()
                    + "\": expected " + types.length + " but got " + command.arguments().size());
        }
        // A statement may declare more parameters than it uses.
        List<Object> values = types.length == 0
                ? List.of()
                : evaluate(command.arguments(), types, portal).subList(0, prepared.parameters().size());
        Portal started = portal.inner(statement, values);
        transaction.start(started, last);
        portal.result = started.result;
    }

    /** Evaluates the arguments, and converts them as Bind converts parameters in text form. */
    private List<Object> evaluate(List<String> arguments, int[] types, Portal outer) {
        Statement query = select(arguments.stream().map(argument -> "(" + argument + ")").toList());
        if (query.types().length > 0) {
            throw SqlState.UNDEFINED_PARAMETER.failure("the arguments of EXECUTE cannot contain parameters");
        }
        List<Object> values = new ArrayList<>();
        try (Portal portal = outer.inner(query, List.of())) {
            transaction.start(portal, false);
            Object[] row = portal.next();
            if (row == null || row.length != types.length || portal.next() != null) {
                throw SqlState.NOT_SUPPORTED
                        .failure("set-returning functions are not allowed in the arguments of EXECUTE");
            }
            for (int i = 0; i < types.length; i++) {
                values.add(row[i] == null
                        ? null
                        : TextParameters.read(text(row[i], query.columns().get(i), types[i]), types[i]));
            }
        }
        return values;
    }

    private String text(Object value, Column column, int target) {
        boolean toInteger = target == PostgresType.INT2.oid() || target == PostgresType.INT4.oid()
                || target == PostgresType.INT8.oid();
        return toInteger && value instanceof BigDecimal number
                ? number.setScale(0, RoundingMode.HALF_UP).toPlainString()
                : DataTypes.of(column.type()).format(value, transaction.settings().zone());
    }

    private Statement select(List<String> items) {
        return preparer.prepare("SELECT " + String.join(", ", items), Preparer.NO_TYPES);
    }
}
