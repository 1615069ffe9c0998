package io.nokv.server.releases;

import io.nokv.server.standalone.StandaloneServer;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The statements of the previous release's manual and tests return what they returned in that release. */
@Tag(Tier.SYSTEM)
class ReleasedSqlTest {
    @Test
    void theRecordedStatementsKeepTheirResults(@TempDir Path directory) throws Exception {
        Differences differences = new Differences(AllowedDifferences.Kind.RECORD);
        for (SqlScript script : SqlScript.parse(Release.lines(Release.previous().record(SqlRecorder.FILE)))) {
            if (script.mode() == SqlScript.Mode.POSTGRES) {
                try (StandaloneServer server = Endpoints.start(directory)) {
                    differences.compare(script, SqlRunner.run(Endpoints.of(server).planted().postgresUrl(), script));
                }
            } else {
                differences.compare(script, SqlRunner.run(SqlRunner.EMBEDDED, script));
            }
        }
        differences.assertExact();
    }
}
