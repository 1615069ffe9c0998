package io.nokv.server.releases;

import static io.nokv.server.releases.ReleasedDefinitions.run;
import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.server.backup.BackupDirectory;
import io.nokv.server.cli.UserShell;
import io.nokv.server.database.DataDirectoryRecipe;
import io.nokv.testing.Tier;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The regular expressions that release 0.6.0 has stored keep their results. {@code Format6Test} and {@code Format7Test}
 * cover each kind of store.
 *
 * <p>The fixture has a data directory in PostgreSQL mode, and its backup. The table {@code posts} has the check
 * {@code slug ~ '^\w+$'}, and the views {@code v0} to {@code v11} have the expressions of {@link #RESULTS}.
 */
@Tag(Tier.SYSTEM)
final class UpgradedRegexesTest {
    /** The expression of each view, and its text in release 0.6.0. */
    private static final List<Map.Entry<String, String>> RESULTS = List.of(
            entry("substring('/cam/frame_120.jpg' FROM '.*?_(\\d+)')", "120"), entry("'café' ~ '^\\w+$'", "false"),
            entry("'é' ~ ANY (ARRAY['\\w'])", "false"), entry("regexp_match('a_12', '.*?_(\\d+)')", "{12}"),
            entry("regexp_matches('né', '\\w+', 'g')", "{n}"), entry("regexp_split_to_array('aéb', '\\W')", "{a,b}"),
            entry("regexp_replace('né', '\\w', '-', 'g')", "-é"),
            entry("'\"é\"'::jsonb @? '$ ? (@ like_regex \"[[:alpha:]]\")'", "false"),
            entry("'a\"' SIMILAR TO 'a\\\"'", "true"), entry("regexp_substr('ab', '\\+?(a|ab)')", "a"),
            entry("regexp_like(chr(10), '[^x]', 'n')", "true"), entry("'a]' ~ '[[=a=]]'", "true"));
    private static final List<String> INSERT = List.of("INSERT INTO posts VALUES ('café')");

    @Test
    void theyKeepTheirResultsInEveryCopy(@TempDir Path directory) throws Exception {
        UserShell shell = UserShell.at(directory);
        DataDirectoryRecipe.unpack("regexes-6", directory);
        Path data = shell.file("data");
        assertReleased(data, "default");
        assertEquals(List.of("1"), run("jdbc:nokv:file:" + data, List.of("SELECT " + RESULTS.getFirst().getKey())));
        ReleasedCommandsTest.run(directory, List.of("fsck --data " + data + " | ."));
        assertReleased(data, "default");

        shell.ok("restore ./backups --mount default --data partial");
        assertReleased(shell.file("partial"), "default");
        shell.ok("mount register unrelated --data other");
        shell.ok("restore ./backups --mount default --to-mount old --data other");
        assertReleased(shell.file("other"), "old");

        shell.ok("backup ./later --data " + data);
        try (BackupDirectory backups = BackupDirectory.open(shell.file("backups"))) {
            shell.ok("restore ./later --data rewound --as-of " + backups.find(null).version());
        }
        assertReleased(shell.file("rewound"), "default");
    }

    private static void assertReleased(Path data, String mount) throws SQLException {
        String url = "jdbc:nokv:file:" + data + ";mount=" + mount;
        assertEquals(RESULTS.stream().map(Map.Entry::getValue).toList(),
                run(url, IntStream.range(0, RESULTS.size()).mapToObj(i -> "SELECT x::text FROM v" + i).toList()));
        assertEquals("23514", assertThrows(SQLException.class, () -> run(url, INSERT)).getSQLState());
    }
}
