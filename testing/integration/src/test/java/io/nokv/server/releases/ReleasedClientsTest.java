package io.nokv.server.releases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.standalone.StandaloneServer;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The driver and the Java client of each release, built from its commit, work with the current server. */
@Tag(Tier.SYSTEM)
@ParameterizedClass
@MethodSource("io.nokv.server.releases.Release#built")
class ReleasedClientsTest {

    @Parameter
    private Release release;
    @TempDir
    private Path directory;

    @Test
    void theDriverReceivesTheRecordedResults() throws Exception {
        Differences differences = new Differences(Differences.Kind.RECORD);
        try (ReleasedDriver driver = new ReleasedDriver(release, directory, 0)) {
            for (SqlScript script : SqlScript.parse(Release.lines(release.record(SqlRecorder.FILE)))) {
                // Definitions create users, after which a server requires a login.
                if (script.mode() != SqlScript.Mode.POSTGRES && !script.name().endsWith("-definitions")) {
                    try (StandaloneServer server = Endpoints.start(directory)) {
                        differences.compare(release, script,
                                driver.run(Endpoints.of(server).planted().jdbcUrl(), script));
                    }
                }
            }
        }
        differences.assertAllowed();
    }

    @Test
    void theJavaClientReceivesTheRecordedResults() throws Exception {
        try (StandaloneServer server = Endpoints.start(directory)) {
            assertEquals(List.of(), Transcript.missing(Release.lines(release.record(ClientCalls.FILE)),
                    Release.output(release.java(ClientCalls.class, release.version(), server.grpcAddress()))));
        }
    }
}
