package io.nokv.server.releases;

import static io.nokv.server.cli.UserShell.assertContains;
import static io.nokv.server.releases.ReleasedDefinitions.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.cli.UserShell;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The regular expressions that release 0.6.0 has stored keep their results. {@code Format6Test} and {@code Format7Test} cover each kind of store. */
@Tag(Tier.SYSTEM)
final class UpgradedRegexesTest {
    private static final String FRAME = "substring('/cam/frame_120.jpg' FROM '.*?_(\\d+)')";
    private static final List<String> EXPRESSIONS = List.of(FRAME, "'café' ~ '^\\w+$'", "'é' ~ ANY (ARRAY['\\w'])",
            "regexp_match('a_12', '.*?_(\\d+)')", "regexp_matches('né', '\\w+', 'g')",
            "regexp_split_to_array('aéb', '\\W')", "regexp_replace('né', '\\w', '-', 'g')",
            "'\"é\"'::jsonb @? '$ ? (@ like_regex \"[[:alpha:]]\")'", "'a\"' SIMILAR TO 'a\\\"'",
            "regexp_substr('ab', '\\+?(a|ab)')", "regexp_like(chr(10), '[^x]', 'n')", "'a]' ~ '[[=a=]]'");
    private static final List<String> QUERIES = IntStream.range(0, EXPRESSIONS.size())
            .mapToObj(i -> "SELECT x::text FROM v" + i).toList();
    private static final List<String> INSERT = List.of("INSERT INTO posts VALUES ('café')");

    @Test
    void theyKeepTheirResultsUntilAnAdministratorChooses(@TempDir Path directory) throws Exception {
        UserShell shell = UserShell.at(directory);
        List<String> released;
        Path data;
        try (ReleasedServer server = new ReleasedServer(Release.of("0.6.0"), directory)) {
            String url = "jdbc:nokv://" + server.endpoints().jdbc() + "/default";
            run(url, List.of("ALTER SYSTEM SET nokv.postgres_mode = on"));
            run(url, List.of("CREATE TABLE posts (slug text CHECK (slug ~ '^\\w+$'))"));
            run(url, IntStream.range(0, EXPRESSIONS.size())
                    .mapToObj(i -> "CREATE VIEW v" + i + " AS SELECT " + EXPRESSIONS.get(i) + " AS x").toList());
            released = run(url, QUERIES);
            assertEquals("120", released.getFirst());
            shell.ok("backup ./backups --addr " + server.endpoints().grpc());
            data = server.data();
        }
        assertReleased(released, data);
        ReleasedCommandsTest.run(Release.previous(), directory, List.of("0.7.0 | fsck --data " + data + " | ."));
        assertReleased(released, data);

        shell.ok("restore ./backups --mount default --data partial");
        assertReleased(released, shell.file("partial"));
        shell.ok("postgres-mode --enable --data other");
        assertContains("view v0 may have a regular expression",
                shell.ok("restore ./backups --mount default --to-mount old --data other").err());
        shell.ok("backup ./later --data " + data);
        try (BackupDirectory backups = BackupDirectory.open(shell.file("backups"))) {
            shell.ok("restore ./later --data rewound --as-of " + backups.find(null).version());
        }
        assertReleased(released, shell.file("rewound"));

        String url = "jdbc:nokv:file:" + data;
        run(url, List.of("ALTER SYSTEM SET nokv.regex_rules = dialect"));
        assertEquals(List.of("dialect", "1"), run(url, List.of("SHOW nokv.regex_rules", QUERIES.getFirst())));
        run(url, INSERT);
        run(url, List.of("ALTER SYSTEM SET nokv.regex_rules TO 're2'"));
        assertReleased(released, data);
    }

    private static void assertReleased(List<String> released, Path data) throws SQLException {
        String url = "jdbc:nokv:file:" + data;
        assertEquals(released, run(url, QUERIES));
        assertEquals("23514", assertThrows(SQLException.class, () -> run(url, INSERT)).getSQLState());
    }
}
