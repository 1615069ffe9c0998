package io.nokv.server.doctor;

import io.nokv.server.config.NokvConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The check whether SQL sessions start with PostgreSQL's dialect and isolation levels. */
final class SqlDefaultsCheck {
    private static final Pattern REPORTED = Pattern
            .compile("(?m)^nokv_sql_defaults_info\\{postgres_dialect=\"(\\w+)\",read_committed=\"(\\w+)\"");

    private SqlDefaultsCheck() {}

    /** Checks a running server, whose options may differ from this command's. Checks {@code config} if the server does not report its settings. */
    static Finding check(Doctor.Server server, NokvConfig config) {
        try {
            Matcher reported = REPORTED.matcher(server.get("/metrics").body());
            return reported.find() ? check(reported.group(1), Boolean.parseBoolean(reported.group(2))) : check(config);
        } catch (IOException _) {
            // HealthCheck reports that the server is unreachable.
            return check(config);
        }
    }

    static Finding check(NokvConfig config) {
        boolean mode = config.postgres().mode();
        return check(config.postgres().effectiveDialect(config.jdbc(), mode), config.jdbc().grantsReadCommitted(mode));
    }

    private static Finding check(String dialect, boolean readCommitted) {
        List<String> differences = new ArrayList<>();
        if (!dialect.equals("postgresql")) {
            differences.add("the PostgreSQL port uses the dialect " + dialect);
        }
        if (!readCommitted) {
            differences.add("a request for READ COMMITTED is ignored");
        }
        return differences.isEmpty()
                ? Finding.ok("sql", "the PostgreSQL port uses the dialect postgresql, and READ COMMITTED takes effect")
                : Finding.warning("sql",
                        String.join(", and ", differences) + ", unlike in PostgreSQL",
                        "run nokv postgres-mode, and remove the configured dialects and jdbc.readCommitted, unless your programs rely "
                                + "on the earlier behavior");
    }
}
