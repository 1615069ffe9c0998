package io.nokv.system.conversations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.ScramVerifier;
import io.nokv.server.testing.LocalServer;
import io.nokv.testing.RunSeed;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import io.nokv.testing.postgres.PostgresServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends random conversations to NoKV and to PostgreSQL, and compares message types, SQLSTATEs, command tags, rows, reported settings and the
 * transaction status. A second connection to each server compares the committed rows. {@code -Dnokv.steps=100000} sends that many messages.
 */
@Tag(Tier.SYSTEM)
final class ConversationsTest {
    private static final long SEED = RunSeed.get();
    private static final long STEPS = Long.getLong("nokv.steps", Tier.size(5_000, 100_000));
    /** The number of the first conversation, for a replay. */
    private static final long FIRST = Long.getLong("nokv.first", 0);
    private static final int MAX_DIFFERENCES = Integer.getInteger("nokv.differences", 1);
    private static final int ROUND_TRIPS = 60;
    private static final long ROOT = Namespace.ROOT_INODE;
    private static final String ROWS = "SELECT name, size FROM entries WHERE parent = " + ROOT + " ORDER BY name";
    /** Strong references, because a logger that is garbage-collected loses its level. */
    private static final List<Logger> QUIET = Stream.of("io.zonky.test", "java.util.Iterator").map(Logger::getLogger)
            .toList();

    private final List<String> differences = new ArrayList<>();
    /** How often each error and warning occurred. */
    private final Map<String, Integer> states = new TreeMap<>();
    private long steps;

    private static LocalServer nokv;
    private static PostgresServer postgres;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        assumeTrue(PostgresServer.hasBinaries(), "PostgreSQL's binaries are there for Linux on x86-64 only");
        QUIET.forEach(logger -> logger.setLevel(Level.SEVERE));
        nokv = LocalServer.start(directory);
        postgres = PostgresServer.start(SourceTree.resolve("testing/system/target/postgres-conversations"),
                Map.of("fsync", "off",
                        "shared_buffers", "16MB", "timezone", "UTC", "log_min_messages", "fatal", "search_path",
                        "'public, nokv'",
                        "statement_timeout", "1h"));
        try (Peer setup = postgres(List.of())) {
            assertEquals(List.of("C CREATE SCHEMA", "C CREATE TABLE", "C ALTER DATABASE", "Z I"),
                    setup.query(
                            """
                                    CREATE SCHEMA nokv;
                                    CREATE TABLE nokv.entries (parent bigint, name varchar, size bigint, PRIMARY KEY (parent, name));
                                    ALTER DATABASE postgres SET DateStyle = 'ISO, MDY'"""));
        }
    }

    @AfterAll
    static void stop() {
        try (LocalServer _ = nokv; PostgresServer _ = postgres) {
            nokv = null;
            postgres = null;
        }
    }

    /** Each password consists of characters that SASLprep maps, normalizes, forbids or checks for their direction. */
    @Test
    void passwordsGetPostgresVerifiers() throws SQLException {
        int[] characters = {'a', '1', ' ', 0x07, 0xA0, 0xAD, 0xB2, 0xE9, 0x301, 0x340, 0x5D0, 0x627, 0x200B, 0x200E,
                0x2135,
                0x2C7C, 0xE000, 0xFB01, 0xFE0F, 0xFE70, 0xFFFD, 0x1F130, 0x1F600, 0xE0001};
        Random random = new Random(SEED);
        try (Connection connection = postgres.connect(Map.of()); Statement statement = connection.createStatement()) {
            statement.execute("CREATE ROLE ada; SET password_encryption = 'scram-sha-256'");
            for (int i = 0; i < Tier.size(40, 1_000); i++) {
                int[] chosen = random.ints(random.nextInt(1, 4), 0, characters.length).map(at -> characters[at])
                        .toArray();
                String password = new String(chosen, 0, chosen.length);
                statement.execute("ALTER ROLE ada PASSWORD '" + password + "'");
                try (ResultSet row = statement
                        .executeQuery("SELECT rolpassword FROM pg_authid WHERE rolname = 'ada'")) {
                    assertTrue(row.next());
                    String expected = row.getString(1);
                    assertEquals(expected, ScramVerifier.of(password, ScramVerifier.parse(expected).salt()).encoded(),
                            Arrays.toString(chosen) + "; replay: ./nokv test ConversationsTest --seed " + SEED);
                }
            }
        }
    }

    @Test
    void nokvRespondsAsPostgresDoes() throws IOException {
        try (Peer ours = nokv(List.of()); Peer theirs = postgres(List.of())) {
            for (long n = FIRST; steps < STEPS && differences.size() < MAX_DIFFERENCES; n++) {
                converse(n, ours, theirs);
            }
        }
        System.out.println(
                "seed " + SEED + ": " + steps + " messages, " + differences.size() + " differences, " + states);
        assertTrue(differences.isEmpty(),
                () -> differences.getFirst().substring(differences.getFirst().lastIndexOf("  PostgreSQL")));
        assertTrue(steps < 1_000 || states.containsKey("E 25P02"), "no conversation reached a failed transaction");
    }

    private static Peer nokv(List<String> settings) throws IOException {
        int nokvPort = URI.create("//" + nokv.postgresAddress()).getPort();
        return new Peer(nokvPort, Stream.concat(Stream.of("user", "postgres"), settings.stream()).toList());
    }

    private static Peer postgres(List<String> settings) throws IOException {
        return new Peer(postgres.port(), Stream.concat(Stream.of("user", "postgres"), settings.stream()).toList());
    }

    /** Runs one conversation on new connections. The observers see only committed rows. */
    private void converse(long number, Peer ourObserver, Peer theirObserver) throws IOException {
        Random random = new Random(new Random(SEED).nextLong() + number * 0x9E3779B97F4A7C15L);
        ConversationGenerator generator = new ConversationGenerator(random, ROOT);
        List<String> settings = generator.startupSettings();
        Transcript transcript = new Transcript(number, settings);
        List<Message> reset = List.of(Message.query(
                "DELETE FROM entries WHERE parent = %d; INSERT INTO entries (parent, name, size) VALUES (%<d, 'a', 1), (%<d, 'b', 2), (%<d, 'c', 3)"
                        .formatted(ROOT)));
        List<Message> rows = List.of(Message.query(ROWS));
        boolean same = transcript.exchange("observer", reset, ourObserver, theirObserver);
        try (Peer ours = nokv(settings); Peer theirs = postgres(settings)) {
            for (int i = 0; same && i < ROUND_TRIPS; i++) {
                List<Message> messages = generator.next(theirs.status(), theirs.isSkipping());
                steps += messages.size();
                same = transcript.exchange("client", messages, ours, theirs)
                        && (random.nextInt(4) > 0 || transcript.exchange("observer", rows, ourObserver, theirObserver));
            }
        }
        if (same) {
            transcript.exchange("observer", rows, ourObserver, theirObserver);
        }
    }

    /** The record of one conversation, which becomes the report of its first difference. */
    private final class Transcript {
        private final long number;
        private final StringBuilder text = new StringBuilder();

        Transcript(long number, List<String> settings) {
            this.number = number;
            text.append("startup ").append(settings).append('\n');
        }

        /** Sends the messages to both servers, and returns whether the responses are equal. */
        boolean exchange(String sender, List<Message> messages, Peer ours, Peer theirs) throws IOException {
            ours.send(messages);
            theirs.send(messages);
            List<String> expected = theirs.receive(messages);
            List<String> actual = ours.receive(messages);
            messages.forEach(message -> text.append(sender).append("> ").append(message).append('\n'));
            text.append("  PostgreSQL: ").append(expected).append('\n');
            expected.stream().filter(response -> response.startsWith("E ") || response.startsWith("N "))
                    .forEach(state -> states.merge(state, 1, Integer::sum));
            if (!expected.equals(actual)) {
                differences
                        .add(text + "  NoKV:       " + actual + "\nreplay: ./nokv test ConversationsTest --seed " + SEED
                                + " -Dnokv.first=" + number + " -Dnokv.steps=1");
                System.out.println(differences.getLast());
            }
            return expected.equals(actual);
        }
    }
}
