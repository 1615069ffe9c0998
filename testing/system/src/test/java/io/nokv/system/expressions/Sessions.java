package io.nokv.system.expressions;

import io.nokv.system.clients.Login;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** One thread's sessions with both servers, for one time zone and user. */
final class Sessions implements AutoCloseable {
    enum Verdict {
        SAME,
        /** PostgreSQL rejects the statement, and NoKV does too or accepts it as an extension. */
        INVALID,
        /** PostgreSQL reports a number out of range or a division by zero where NoKV answers. */
        UNCHECKED,
        /** NoKV rejects the statement for a known reason. Any other rejection is {@link #WRONG}. */
        REJECTED, WRONG, INTERNAL
    }

    record Outcome(Node.Call statement, Node.Sql sql, Result nokv, Result postgres, Verdict verdict) {
        @Override
        public String toString() {
            return verdict + " " + sql.nokv()
                    + sql.parameters().stream()
                            .map(each -> " [" + (each.declared() ? each.type().sql() : "?") + " " + each.value() + "]")
                            .collect(Collectors.joining())
                    + (sql.nokv().equals(sql.postgres()) ? "" : "\n  as " + sql.postgres()) + "\n  NoKV: " + nokv
                    + "\n  PostgreSQL: " + postgres;
        }
    }

    /** The ports of NoKV's two SQL endpoints and of PostgreSQL. */
    record Ports(int jdbc, int wire, int postgres) {}

    private static final int MAX_SIMPLIFICATIONS = 60;

    private final ZoneId zone;
    private final WireClient postgres;
    private final WireClient wire;
    private final JdbcClient jdbc;
    private final Map<String, ByteBuffer> binaryForms = new HashMap<>();

    Sessions(Ports ports, String zone, Login login) throws IOException, SQLException {
        this.zone = ZoneId.of(zone);
        postgres = new WireClient(ports.postgres(),
                Map.of("user", "postgres", "database", "expressions", "timezone", zone));
        wire = new WireClient(ports.wire(),
                Map.of("user", login.user(), "timezone", zone));
        jdbc = new JdbcClient(ports.jdbc(), zone, login);
    }

    Outcome compare(Node.Call statement, boolean overJdbc, boolean binary) throws IOException {
        Node.Sql sql = Node.Sql.of(statement);
        List<WireClient.Bound> parameters = bind(sql, overJdbc, binary);
        postgres.send(sql.postgres(), parameters, binary);
        if (!overJdbc) {
            wire.send(sql.nokv(), parameters, binary);
        }
        Result actual = overJdbc ? jdbc.run(sql) : wire.receive();
        Result expected = postgres.receive();
        Verdict verdict = judge(actual, expected, new Agreement(zone, overJdbc, binary));
        // Allowed: rejected-statements
        if (verdict == Verdict.REJECTED && !ExpectedRejection.includes(sql, actual)
                && !hasFailingSubexpression(statement, actual, overJdbc)
                && !(overJdbc && needsParameterTypes(statement, actual))) {
            verdict = Verdict.WRONG;
        }
        return new Outcome(statement, sql, actual, expected, verdict);
    }

    /** Returns whether PostgreSQL has skipped a subexpression that gives the same data exception when it is selected alone. */
    private boolean hasFailingSubexpression(Node.Call statement, Result failure, boolean overJdbc) throws IOException {
        // Allowed: unevaluated-errors
        if (failure.state().startsWith("22")) {
            for (Node.Call part : StatementGenerator.subexpressions(statement)) {
                Node.Sql sql = Node.Sql.of(part);
                postgres.send(sql.postgres(), bind(sql, overJdbc, false), false);
                if (failure.state().equals(postgres.receive().state())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether a type error disappears when the parameters' types are declared. JDBC prepares a statement before it has them. */
    private boolean needsParameterTypes(Node.Call statement, Result failure) throws IOException {
        Node.Sql sql = Node.Sql.of(statement);
        if (sql.parameters().isEmpty() || !Set.of("42804", "42883").contains(failure.state())) {
            return false;
        }
        wire.send(sql.nokv(), bind(sql, true, false), false);
        return !wire.receive().failed();
    }

    private List<WireClient.Bound> bind(Node.Sql sql, boolean overJdbc, boolean binary) throws IOException {
        List<WireClient.Bound> parameters = new ArrayList<>();
        for (Node.Parameter parameter : sql.parameters()) {
            parameters.add(bind(parameter, overJdbc, binary));
        }
        return parameters;
    }

    private WireClient.Bound bind(Node.Parameter parameter, boolean overJdbc, boolean binary) throws IOException {
        String value = parameter.value();
        // The test's JDBC client gives NULL no type.
        int oid = parameter.declared() && !(overJdbc && value == null) ? parameter.type().oid() : 0;
        if (value == null || !binary || oid == 0) {
            return new WireClient.Bound(oid, false, value == null ? null : StandardCharsets.UTF_8.encode(value));
        }
        String query = "SELECT '" + value.replace("'", "''") + "'::" + parameter.type().sql();
        if (!binaryForms.containsKey(query)) {
            binaryForms.put(query,
                    ByteBuffer.wrap(HexFormat.of().parseHex(postgres.run(query, true).rows().getFirst().getFirst())));
        }
        return new WireClient.Bound(oid, true, binaryForms.get(query));
    }

    private static Verdict judge(Result nokv, Result postgres, Agreement agreement) {
        if (nokv.failed()
                && (nokv.state().startsWith("XX") || nokv.state().length() != 5 || nokv.state().equals("00000"))) {
            return Verdict.INTERNAL;
        }
        // Allowed: extensions, unevaluated-errors
        if (postgres.failed()) {
            return !nokv.failed() && Set.of("22003", "22008", "22012").contains(postgres.state())
                    ? Verdict.UNCHECKED
                    : Verdict.INVALID;
        }
        if (nokv.failed()) {
            return Verdict.REJECTED;
        }
        return agreement.holds(nokv, postgres) ? Verdict.SAME : Verdict.WRONG;
    }

    /** Returns the outcome of the simplest statement that has the same verdict. */
    Outcome simplify(ExpressionGrammar grammar, Outcome found, boolean overJdbc, boolean binary) throws IOException {
        Outcome simplest = found;
        int attempts = 0;
        for (Outcome before = null; !simplest.equals(before);) {
            before = simplest;
            for (Node.Call step : StatementGenerator.simplifications(grammar, before.statement())) {
                if (!step.operands().equals(before.statement().operands()) && attempts++ < MAX_SIMPLIFICATIONS) {
                    Outcome next = compare(step, overJdbc, binary);
                    if (next.verdict() == found.verdict()) {
                        simplest = next;
                        break;
                    }
                }
            }
        }
        return simplest;
    }

    @Override
    public void close() throws IOException, SQLException {
        try (postgres; wire) {
            jdbc.close();
        }
    }
}
