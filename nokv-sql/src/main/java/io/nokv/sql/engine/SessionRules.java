package io.nokv.sql.engine;

import io.nokv.sql.api.SessionState.Isolation;
import io.nokv.sql.catalog.SearchPath;
import io.nokv.sql.setting.SettingRegistry;
import io.nokv.sql.type.Dialect;
import java.util.Map;

/**
 * The rules by which a session plans and runs its next statement. The engine reads them only from {@link SessionContext#rules}.
 *
 * @param isPostgresMode whether the database was in PostgreSQL mode when the session began
 * @param usesRe2 whether its regular expressions then had the rules of release 0.6.0
 * @param dialect the dialect of new plans; a prepared statement, a view, a default and a check each keep their own
 * @param isolation the level in effect, which can differ from the requested one
 */
record SessionRules(boolean isPostgresMode, boolean usesRe2, Dialect dialect, SearchPath searchPath,
        Isolation isolation) {
    /** @param ofPostgres whether the client uses PostgreSQL's protocol, which has its own default dialect */
    static SessionRules of(Map<String, String> settings, boolean ofPostgres, Isolation isolation) {
        boolean isPostgresMode = "on".equals(settings.get(SettingRegistry.POSTGRES_MODE));
        String chosen = settings.get(Dialect.SETTING);
        Dialect ofProtocol = ofPostgres ? Dialect.NOKV_WITH_LIKE_ESCAPES : Dialect.NOKV;
        return new SessionRules(isPostgresMode, "re2".equals(settings.get(SettingRegistry.REGEX_RULES)),
                chosen == null ? ofProtocol : Dialect.parse(chosen),
                SearchPath.of(isPostgresMode, settings), isolation);
    }
}
