package io.nokv.sql.parse.syntax;

import io.nokv.sql.api.TableLock;
import io.nokv.sql.parse.RelationStatement;
import io.nokv.sql.parse.SessionCommand;
import io.nokv.sql.parse.SessionCommand.Assignment;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The parser for {@link SessionCommand}s. It follows PostgreSQL's grammar. */
final class SessionCommandParser {
    /** The rule for each first keyword. */
    static final Map<String, Function<TokenStream, SessionCommand>> RULES = Map.ofEntries(
            rule("BEGIN", SessionCommandParser::begin), rule("START", SessionCommandParser::start),
            rule("COMMIT", parser -> parser.end(true)), rule("END", parser -> parser.end(true)),
            rule("ROLLBACK", parser -> parser.end(false)), rule("ABORT", parser -> parser.end(false)),
            rule("SAVEPOINT", parser -> new SessionCommand.Savepoint(parser.in.name())),
            rule("RELEASE", parser -> new SessionCommand.Release(parser.nameAfterOptional("SAVEPOINT"))),
            rule("SET", SessionCommandParser::set), rule("RESET", SessionCommandParser::reset),
            rule("SHOW", parser -> new SessionCommand.Show(parser.in.accept("ALL") ? null : parser.shownName())),
            rule("DISCARD", SessionCommandParser::discard), rule("LOCK", SessionCommandParser::lock),
            rule("LISTEN", parser -> new SessionCommand.Listen(parser.in.name())),
            rule("UNLISTEN", SessionCommandParser::unlisten),
            rule("PREPARE", SessionCommandParser::prepare), rule("EXECUTE", SessionCommandParser::execute),
            rule("DEALLOCATE", SessionCommandParser::deallocate),
            rule("DECLARE", parser -> new SessionCommand.Cursor(new CursorParser(parser.in).declare())),
            rule("FETCH", parser -> new SessionCommand.Cursor(new CursorParser(parser.in).fetch(true))),
            rule("MOVE", parser -> new SessionCommand.Cursor(new CursorParser(parser.in).fetch(false))),
            rule("CLOSE", parser -> new SessionCommand.Cursor(new CursorParser(parser.in).close())),
            rule("COPY", parser -> new SessionCommand.Copy(new CopyParser(parser.in).copy())));

    private final TokenStream in;

    SessionCommandParser(TokenStream in) {
        this.in = in;
    }

    private static Map.Entry<String, Function<TokenStream, SessionCommand>> rule(String keyword,
            Function<SessionCommandParser, SessionCommand> rest) {
        return Map.entry(keyword, in -> {
            in.expect(keyword);
            return rest.apply(new SessionCommandParser(in));
        });
    }

    // ---- transactions -----------------------------------------------------------------------------------------

    private SessionCommand begin() {
        skipNoiseWord();
        return new SessionCommand.Begin("BEGIN", in.isEnd() ? List.of() : modes("transaction_"));
    }

    private SessionCommand start() {
        in.expect("TRANSACTION");
        return new SessionCommand.Begin("START TRANSACTION", in.isEnd() ? List.of() : modes("transaction_"));
    }

    private void skipNoiseWord() {
        if (!in.accept("WORK")) {
            in.accept("TRANSACTION");
        }
    }

    /** Reads one or more transaction modes as assignments to the settings with the prefix. */
    private List<Assignment> modes(String prefix) {
        List<Assignment> modes = new ArrayList<>();
        do {
            if (in.accept("ISOLATION", "LEVEL")) {
                modes.add(assignment(prefix + "isolation", isolationLevel()));
            } else if (in.accept("READ", "ONLY")) {
                modes.add(assignment(prefix + "read_only", "on"));
            } else if (in.accept("READ", "WRITE")) {
                modes.add(assignment(prefix + "read_only", "off"));
            } else if (in.accept("DEFERRABLE")) {
                modes.add(assignment(prefix + "deferrable", "on"));
            } else if (in.accept("NOT", "DEFERRABLE")) {
                modes.add(assignment(prefix + "deferrable", "off"));
            } else {
                throw in.error("ISOLATION LEVEL, READ ONLY, READ WRITE or DEFERRABLE");
            }
        } while (in.accept(",") || !in.isEnd());
        return modes;
    }

    private String isolationLevel() {
        for (String level : List.of("SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED", "READ UNCOMMITTED")) {
            if (in.accept(level.split(" "))) {
                return level.toLowerCase(Locale.ROOT);
            }
        }
        throw in.error("an isolation level");
    }

    private SessionCommand end(boolean commit) {
        skipNoiseWord();
        if (!commit && in.accept("TO")) {
            return new SessionCommand.RollbackTo(nameAfterOptional("SAVEPOINT"));
        }
        return new SessionCommand.End(commit, !in.accept("AND", "NO", "CHAIN") && in.accept("AND", "CHAIN"));
    }

    private SessionCommand lock() {
        in.accept("TABLE");
        List<Map.Entry<RelationStatement.Name, String>> tables = in.list(() -> {
            in.accept("ONLY");
            Token first = in.peek();
            return Map.entry(RelationStatementParser.name(in), in.textFrom(first));
        });
        TableLock.Mode mode = in.accept("IN") ? lockMode() : TableLock.Mode.ACCESS_EXCLUSIVE;
        boolean waits = !in.accept("NOWAIT");
        return new SessionCommand.Lock(tables.stream().map(
                table -> new TableLock(table.getKey().schema(), table.getKey().name(), table.getValue(), mode, waits))
                .toList());
    }

    private TableLock.Mode lockMode() {
        for (TableLock.Mode mode : TableLock.Mode.values()) {
            if (in.accept((mode + "_MODE").split("_"))) {
                return mode;
            }
        }
        throw in.error("a lock mode");
    }

    private SessionCommand setConstraints() {
        List<String> names = in.accept("ALL") ? List.of() : in.list(() -> {
            RelationStatement.Name name = RelationStatementParser.name(in);
            return name.mayBeStored() ? name.name() : name.schema() + "." + name.name();
        });
        boolean deferred = in.accept("DEFERRED");
        if (!deferred) {
            in.expect("IMMEDIATE");
        }
        return new SessionCommand.SetConstraints(names, deferred);
    }

    /** Reads a name that may follow a keyword. The keyword alone is the name. */
    private String nameAfterOptional(String keyword) {
        return in.accept(keyword) && in.isEnd() ? keyword.toLowerCase(Locale.ROOT) : in.name();
    }

    // ---- settings ---------------------------------------------------------------------------------------------

    private SessionCommand set() {
        if (!in.is(1, ".") && in.acceptUnlisted("CONSTRAINTS")) {
            return setConstraints();
        }
        boolean local = in.accept("LOCAL");
        if (!local && !in.isAhead("SESSION", "CHARACTERISTICS") && !in.isAhead("SESSION", "AUTHORIZATION")) {
            in.accept("SESSION");
        }
        in.reject("TRANSACTION", "SNAPSHOT");
        in.reject("XML", "OPTION");
        if (in.accept("TRANSACTION")) {
            return new SessionCommand.Assign("SET", true, modes("transaction_"));
        }
        if (in.accept("SESSION", "CHARACTERISTICS", "AS", "TRANSACTION")) {
            return new SessionCommand.Assign("SET", local, modes("default_transaction_"));
        }
        return new SessionCommand.Assign("SET", local, List.of(assignment()));
    }

    /** Reads the SET or RESET clause of ALTER USER. Returns null for RESET ALL. */
    @Nullable
    Assignment ofUser() {
        if (in.accept("SET")) {
            return assignment();
        }
        in.expect("RESET");
        return in.accept("ALL") ? null : new Assignment(shownName(), List.of());
    }

    private Assignment assignment() {
        if (in.accept("TIME", "ZONE") || in.accept("TIMEZONE")) {
            acceptEquals();
            return new Assignment("TimeZone",
                    in.accept("LOCAL") ? List.of() : in.accept("INTERVAL") ? interval() : values());
        }
        if (in.accept("SESSION", "AUTHORIZATION")) {
            return new Assignment("session_authorization", values());
        }
        if (in.accept("NAMES")) {
            return new Assignment("client_encoding", in.isEnd() ? List.of() : values());
        }
        if (in.accept("SCHEMA")) {
            return assignment("search_path", in.string());
        }
        if (in.accept("ROLE")) {
            acceptEquals();
            return new Assignment("role", values());
        }
        String name = settingName();
        in.reject("FROM", "CURRENT");
        if (!acceptEquals()) {
            throw in.error();
        }
        return new Assignment(name, values());
    }

    private static Assignment assignment(String name, String value) {
        return new Assignment(name, List.of(value));
    }

    private boolean acceptEquals() {
        return in.accept("TO") || in.accept("=");
    }

    /** Reads the offset of a time zone, and moves its unit into the string. */
    private List<String> interval() {
        String text = in.string();
        String unit = in.accept("HOUR", "TO", "MINUTE") ? " minutes" : in.accept("HOUR") ? " hours" : "";
        boolean bareNumber = text.chars().noneMatch(c -> c == ':' || Character.isLetter(c));
        return List.of("INTERVAL '" + text + (bareNumber ? unit : "") + "'");
    }

    private List<String> values() {
        return in.accept("DEFAULT") ? List.of() : in.list(this::value);
    }

    private String value() {
        if (in.is(Token.Kind.STRING) || in.peek().isName()) {
            return in.next().value();
        }
        String sign = !in.accept("+") && in.accept("-") ? "-" : "";
        if (!in.is(Token.Kind.NUMBER)) {
            throw in.error("a string, a number or a name");
        }
        Token number = in.next();
        // A unit may follow without a space, as in 10s.
        boolean hasUnit = in.is(Token.Kind.WORD) && in.peek().start() == number.end();
        return sign + number.value() + (hasUnit ? in.textFrom(in.next()) : "");
    }

    private SessionCommand reset() {
        return in.accept("ALL")
                ? new SessionCommand.ResetAll()
                : new SessionCommand.Assign("RESET", false, List.of(new Assignment(shownName(), List.of())));
    }

    /** Reads the name of a setting in SHOW or RESET. */
    private String shownName() {
        if (in.accept("SESSION", "AUTHORIZATION")) {
            return "session_authorization";
        }
        in.accept("SESSION");
        if (in.accept("TIME", "ZONE")) {
            return "TimeZone";
        }
        return in.accept("TRANSACTION", "ISOLATION", "LEVEL") ? "transaction_isolation" : settingName();
    }

    private String settingName() {
        StringBuilder name = new StringBuilder(in.name());
        while (in.acceptUnlisted(".")) {
            name.append('.').append(in.name());
        }
        return name.toString();
    }

    private SessionCommand discard() {
        for (String target : List.of("ALL", "PLANS", "SEQUENCES", "TEMP")) {
            if (in.accept(target)) {
                return new SessionCommand.Discard(target);
            }
        }
        in.expect("TEMPORARY");
        return new SessionCommand.Discard("TEMP");
    }

    private SessionCommand unlisten() {
        return new SessionCommand.Unlisten(in.accept("*") ? null : in.name());
    }

    // ---- prepared statements ----------------------------------------------------------------------------------

    private SessionCommand prepare() {
        if (in.is("TRANSACTION") && in.peek(1).kind() == Token.Kind.STRING) {
            throw in.unsupported("PREPARE TRANSACTION");
        }
        String name = in.name();
        TypeParser types = new TypeParser(in);
        List<String> declared = texts(types::type);
        in.expect("AS");
        if (!Set.of("SELECT", "WITH", "VALUES", "TABLE", "(", "INSERT", "UPDATE", "DELETE", "MERGE")
                .contains(in.key())) {
            throw in.error("a query, INSERT, UPDATE or DELETE");
        }
        return new SessionCommand.Prepare(name, declared, in.innerStatement());
    }

    private SessionCommand execute() {
        String name = in.name();
        return new SessionCommand.Execute(name, texts(new QueryParser(in).expressions()::expression));
    }

    /** Reads an optional list in parentheses, and returns the text of each item. */
    private List<String> texts(Runnable item) {
        if (!in.accept("(")) {
            return List.of();
        }
        List<String> texts = in.list(() -> {
            Token first = in.peek();
            item.run();
            return in.textFrom(first);
        });
        in.expect(")");
        return texts;
    }

    private SessionCommand deallocate() {
        boolean all = in.accept("ALL") || in.accept("PREPARE", "ALL");
        return new SessionCommand.Deallocate(all ? null : nameAfterOptional("PREPARE"));
    }
}
