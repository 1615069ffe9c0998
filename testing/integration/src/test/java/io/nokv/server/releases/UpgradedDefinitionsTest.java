package io.nokv.server.releases;

import io.nokv.server.cli.UserShell;
import io.nokv.server.database.DataDirectoryRecipe;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The definitions that a release has stored keep their results after the upgrade, after later DDL, and in a restored
 * mount. For each fixture, a server of its release has run {@link ReleasedDefinitions#statements} without PostgreSQL
 * mode, and was killed. 0.6.0 is the last release that does not bind its definitions.
 */
@Tag(Tier.SYSTEM)
final class UpgradedDefinitionsTest {
    @ParameterizedTest
    @ValueSource(ints = {4, 5, 6, 7, 8, 9})
    void theyKeepTheirResults(int format, @TempDir Path directory) throws Exception {
        ReleasedDefinitions definitions = new ReleasedDefinitions(format);
        UserShell shell = UserShell.at(directory);
        DataDirectoryRecipe.unpack("definitions-" + format, shell.cd("data").directory());
        // A backup of an earlier format does not migrate the directory.
        shell.ok("backup ./backups --data data");
        shell.ok("restore ./backups --mount default --to-mount copy --data partial");
        definitions.verify("jdbc:nokv:file:" + shell.file("partial") + ";mount=copy");

        String url = "jdbc:nokv:file:" + shell.file("data");
        // This connection keeps the embedded database open.
        try (Connection _ = DriverManager.getConnection(url)) {
            for (int round = 1; round <= 2; round++) {
                definitions.verify(url);
                definitions.alter(url, round);
            }
        }
        definitions.verify(url);
    }
}
