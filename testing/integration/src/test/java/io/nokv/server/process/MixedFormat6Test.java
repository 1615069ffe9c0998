package io.nokv.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.cli.UserShell;
import io.nokv.server.releases.Release;
import io.nokv.server.releases.ReleasedDefinitions;
import io.nokv.testing.ChildProcess;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that still writes format 6 behaves like release 0.6.0, also at its upgraded node. */
@Tag(Tier.CLUSTER)
final class MixedFormat6Test {
    @Test
    void backupsAndRegularExpressionsKeepWorking(@TempDir Path directory) throws Exception {
        Release release = Release.of("0.6.0");
        UserShell shell = UserShell.at(directory);
        try (StormCluster cluster = new StormCluster(directory, OtherVersion.in(release.tree().toString()))) {
            cluster.upgrade(0);
            assertEquals(List.of("120"),
                    ReleasedDefinitions.run("jdbc:nokv://127.0.0.1:" + cluster.jdbcPorts().get(0) + "/default",
                            List.of("SET nokv.dialect = postgresql", "INSERT INTO files (path) VALUES ('/frame_120')",
                                    "SELECT substring(name FROM '.*?_(\\d+)') FROM entries WHERE name ~ '^frame'")));
            for (String line : List.of("backup backups --addr 127.0.0.1:" + cluster.grpcPorts().get(0),
                    "restore backups --data old", "fsck --data old")) {
                ChildProcess.run(shell.prepare(release.command(List.of(line.split(" ", -1)))));
            }
        }
        shell.ok("restore ./backups --data new");
        assertEquals(List.of("frame_120"), ReleasedDefinitions.run("jdbc:nokv:file:" + shell.file("new"),
                List.of("SELECT name FROM entries WHERE name ~ '^frame'")));
    }
}
