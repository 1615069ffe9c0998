package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.config.ConfigFile;
import io.nokv.server.config.NokvConfig;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node records its retention periods as a single server does, so that a start without its configuration file deletes nothing early. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class NodeRetentionTest {
    @TempDir
    private Path directory;

    @Test
    void aNodeRecordsItsPeriods() throws IOException {
        Path file = Files.writeString(directory.resolve("long.json"),
                "{\"retentionMillis\": \"7 d\", \"trashMillis\": \"30 d\"}");
        NokvConfig periods = ConfigFile.find(file, directory).withPorts(null, 0, 0, 0).withPostgresPort(0);
        Files.writeString(directory.resolve("nokv.json"), "{\"data\": \"n1\"}");
        new TestCluster(directory, _ -> periods).close();
        assertEquals("retentionMillis=604800000\ntrashMillis=2592000000\n",
                Files.readString(directory.resolve("n1/nokv.retention")));
        // A founder learns of its format after it has opened the directory.
        assertEquals("data=n1\n", Files.readString(directory.resolve("n1/nokv.configured")));
    }
}
