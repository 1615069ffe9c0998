package io.nokv.server.releases;

import io.nokv.server.standalone.StandaloneServer;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The driver and the Java client of the previous release, built from its commit, work with the current server. */
@Tag(Tier.SYSTEM)
class ReleasedClientsTest {

    private final Release release = Release.previous();
    @TempDir
    private Path directory;

    @Test
    void theDriverReceivesTheRecordedResults() throws Exception {
        Differences differences = new Differences(AllowedDifferences.Kind.RECORD);
        try (ReleasedDriver driver = new ReleasedDriver(release, directory, 0)) {
            for (SqlScript script : SqlScript.parse(Release.lines(release.record(SqlRecorder.FILE)))) {
                // Definitions create users, after which a server requires a login.
                if (script.mode() != SqlScript.Mode.POSTGRES && !script.name().endsWith("-definitions")) {
                    try (StandaloneServer server = Endpoints.startWithoutBlobStores(directory)) {
                        differences.compare(script, driver.run(Endpoints.of(server).planted().jdbcUrl(), script));
                    }
                }
            }
        }
        differences.assertAllowed();
    }

    @Test
    void theJavaClientReceivesTheRecordedResults() throws Exception {
        try (StandaloneServer server = Endpoints.start(directory)) {
            ReleasedCallsTest.compare(Release.output(release.java(ClientCalls.class, server.grpcAddress())))
                    .assertAllowed();
        }
    }
}
