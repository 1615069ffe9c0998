package io.nokv.server.releases;

import io.nokv.server.cli.CapturedRun;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The definitions that a release has stored keep their results after the upgrade, after later DDL, and in PostgreSQL mode. */
@Tag(Tier.SYSTEM)
final class UpgradedDefinitionsTest {
    /** Returns the releases with views. 0.6.0 is the last one that does not bind them. */
    static List<Release> releases() {
        return Stream.concat(Release.built().stream(), Stream.of(Release.of("0.6.0"))).distinct()
                .filter(release -> !Release.of("0.3.0").predecessors().contains(release))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theyKeepTheirResults(Release release, @TempDir Path directory) throws Exception {
        ReleasedDefinitions definitions = new ReleasedDefinitions(release);
        String url;
        try (ReleasedServer server = new ReleasedServer(release, directory)) {
            String released = "jdbc:nokv://" + server.endpoints().jdbc() + "/";
            ReleasedDefinitions.run(released + "default", definitions.statements());
            definitions.verify(released + "default");
            if (!Release.of("0.6.0").predecessors().contains(release)) {
                String backups = directory.resolve("backups").toString();
                CapturedRun.of("backup", backups, "--addr", server.endpoints().grpc()).expect(0);
                CapturedRun.of("restore", backups, "--mount", "default", "--to-mount", "copy", "--addr",
                        server.endpoints().grpc()).expect(0);
                definitions.verify(released + "copy");
                CapturedRun.of("postgres-mode", "--url", released + "default").expect(0);
            }
            url = "jdbc:nokv:file:" + server.data();
        }
        // This connection keeps the embedded database open.
        try (Connection _ = DriverManager.getConnection(url)) {
            definitions.verify(url);
            definitions.alter(url, 1);
            definitions.verify(url);
            ReleasedDefinitions.run(url, List.of("ALTER SYSTEM SET nokv.postgres_mode = on"));
            definitions.alter(url, 2);
        }
        definitions.verify(url);
    }
}
