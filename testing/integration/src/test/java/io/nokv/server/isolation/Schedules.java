package io.nokv.server.isolation;

import io.nokv.sql.api.SqlEngine;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The runner of random {@link Schedule}s on an empty mount. */
public final class Schedules {
    /** The kind of work that the sessions of a schedule do. */
    public enum Kind {
        /** They change and lock files. */
        FILES,
        /** They change and lock the rows of a permanent table. */
        ROWS,
        /** They change a permanent table's rows and its definition. */
        DEFINITIONS,
        /** They change tables that foreign keys connect. */
        REFERENCES
    }

    /** One schedule. */
    interface Interleaving {
        void run();

        /** Returns the steps so far, with their results. */
        String log();
    }

    private Schedules() {}

    /**
     * Runs schedules until both limits are reached, or only the one that {@code -Dnokv.schedule} names.
     *
     * @param engines those of the servers of one database, which the sessions use in turn
     * @return the number of events of each kind
     */
    public static Map<String, Integer> run(Kind kind, List<SqlEngine> engines, String mount, Random random,
            int minSchedules,
            long minSeconds) {
        Map<String, Integer> counts = new TreeMap<>();
        Long only = Long.getLong("nokv.schedule");
        List<Client> clients = IntStream.range(0, 4).mapToObj(
                i -> new Client(engines.get(i % engines.size())
                        .open(new SqlEngine.SessionOptions(mount, "tester"))))
                .toList();
        try {
            activateLocks(clients);
            long end = System.nanoTime() + minSeconds * 1_000_000_000L;
            for (int done = 0; only == null ? done < minSchedules || System.nanoTime() - end < 0 : done < 1; done++) {
                runOne(kind, only == null ? random.nextLong() : only, clients, counts);
                counts.merge("schedules", 1, Integer::sum);
            }
            return counts;
        } finally {
            clients.forEach(Client::close);
        }
    }

    /** In a database with several servers, plain writes take no locks until a statement has used a locking clause. */
    private static void activateLocks(List<Client> clients) {
        for (String sql : List.of("INSERT INTO files (path) VALUES ('/first') ON CONFLICT DO NOTHING",
                "SELECT 1 FROM files FOR UPDATE")) {
            clients.getFirst().start(sql, List.of());
            clients.getFirst().result();
        }
    }

    private static void runOne(Kind kind, long seed, List<Client> clients, Map<String, Integer> counts) {
        Interleaving schedule = switch (kind) {
            case FILES -> new Schedule(seed, Workload.FILES, clients, counts);
            case ROWS -> new Schedule(seed, new TableWorkload(), clients, counts);
            case DEFINITIONS -> new DefinitionSchedule(seed, clients, counts);
            case REFERENCES -> new ReferenceSchedule(seed, clients, counts);
        };
        try {
            schedule.run();
        } catch (Schedule.Unpredictable e) {
            counts.merge("unfinished schedules", 1, Integer::sum);
            clients.stream().filter(client -> !client.equals(e.running)).forEach(client -> {
                client.start("ROLLBACK", List.of());
                client.result();
            });
            e.running.result();
        } catch (RuntimeException | AssertionError e) {
            System.out.println("the steps of schedule " + seed + ":\n" + schedule.log());
            throw new AssertionError(e.getMessage() + "; run only this schedule with -Dnokv.schedule=" + seed, e);
        }
    }
}
