package io.nokv.server.releases;

import io.nokv.server.standalone.StandaloneServer;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The calls of the previous release's Java client return what they returned in that release. */
@Tag(Tier.SYSTEM)
class ReleasedCallsTest {
    @Test
    void theRecordedCallsKeepTheirResults(@TempDir Path directory) throws IOException {
        try (StandaloneServer server = Endpoints.start(directory)) {
            compare(ClientCalls.run(server.grpcAddress())).assertExact();
        }
    }

    /** Returns the recorded values that a transcript lacks. */
    static Differences compare(List<String> actual) {
        Differences differences = new Differences(AllowedDifferences.Kind.CALL);
        Transcript.missing(Release.lines(Release.previous().record(ClientCalls.FILE)), actual)
                .forEach((value, line) -> differences.add(ClientCalls.FILE, value, "\n    now " + line));
        return differences;
    }
}
