package io.nokv.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.base.error.FailureCode;
import io.nokv.base.error.NokvException;
import io.nokv.fsmeta.access.AccessControl;
import io.nokv.fsmeta.api.Entry;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NamespaceView;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.RandomRights;
import io.nokv.fsmeta.exec.RandomRights.Rights;
import io.nokv.sql.api.SqlFailure;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Compares the SQL reports and path lookups of users with the model of {@link RandomRights}, and the queries of a table with its known rows. The regions
 * decline some fragments and end others after a few blocks, so that a scan is often in progress when a fault strikes.
 */
final class ReportModel {
    private static final int ROWS = 700;
    /** The user has lost a grant or has none, or the statement has met a fault. */
    private static final Set<String> EXPECTED_STATES = Set.of("42501", "NSMNT", "53000", "57P03", "40003", "72000");
    private static final Set<Reason> EXPECTED_REASONS = Set.of(Reason.NOT_PERMITTED, Reason.MOUNT_NOT_FOUND,
            Reason.VERSION_TOO_OLD);
    private static final String FILES = " FROM nokv.files FOR VERSION AS OF ? WHERE starts_with(path, ?)";

    private final SimulatedCluster cluster;
    private final Random random;
    /** The idle sessions of each life of a node, by user. */
    private final IdentityHashMap<ClusterProcess, Map<String, Deque<SqlClient>>> sessions = new IdentityHashMap<>();
    private int computed;

    ReportModel(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = new Random(cluster.world().entropy("reports").nextLong());
        cluster.runSqlFragments(program -> (view, request, stopWhen) -> {
            int[] steps = {random.nextBoolean() ? random.nextInt(1, 6) : Integer.MAX_VALUE};
            if (random.nextInt(12) == 0) {
                return null;
            }
            byte[] result = program.run(view, request,
                    isFull -> stopWhen.accept(() -> --steps[0] <= 0 || isFull.getAsBoolean()));
            computed += result == null ? 0 : 1;
            return result;
        });
    }

    /** Creates the table, and returns the keys at which its regions can begin. */
    List<byte[]> createTable() {
        cluster.serving().forEach(ClusterProcess::connectRowLocks);
        List<byte[]> boundaries = new ArrayList<>();
        cluster.insist("the table exists", process -> {
            try (SqlClient admin = new SqlClient(process, RandomRights.ADMINISTRATOR)) {
                admin.runText("CREATE TABLE IF NOT EXISTS t (id bigint PRIMARY KEY, g bigint, pad text)");
                admin.runText("INSERT INTO t SELECT n, n % 3, repeat('x', 40) FROM generate_series(1, " + ROWS
                        + ") n ON CONFLICT DO NOTHING");
                admin.runText("GRANT SELECT ON t TO PUBLIC");
            } catch (SqlFailure e) {
                throw new NokvException(FailureCode.OVERLOADED, e.toString());
            }
            boundaries.addAll(MountKeys.withinTable(process.namespace(), "t", ROWS / 3));
        });
        return boundaries;
    }

    void compare(ClusterProcess process, String user, Map<String, Integer> tally) {
        Deque<SqlClient> idle = sessions.computeIfAbsent(process, _ -> new HashMap<>()).computeIfAbsent(user,
                _ -> new ArrayDeque<>());
        try (NamespaceView all = process.namespace().view(0);
                NamespaceView ofUser = new AccessControl(process.namespace(), false).as(user).view(all.version())) {
            SqlClient client = idle.isEmpty() ? new SqlClient(process, user) : idle.pop();
            try {
                tally.merge(compare(client, all, ofUser) ? "Reports compared" : "Rights changed", 1, Integer::sum);
                compareTable(client);
                tally.merge("Tables compared", 1, Integer::sum);
            } finally {
                idle.push(client);
            }
        } catch (SqlFailure e) {
            if (!EXPECTED_STATES.contains(e.sqlState())) {
                throw new AssertionError("SQLSTATE " + e.sqlState(), e);
            }
            tally.merge("SQLSTATE " + e.sqlState(), 1, Integer::sum);
        } catch (NamespaceException e) {
            if (!EXPECTED_REASONS.contains(e.reason())) {
                throw e;
            }
            tally.merge(e.reason().name(), 1, Integer::sum);
        } finally {
            tally.put("Fragments computed", computed);
        }
    }

    /** Returns false if the user has gained rights meanwhile. A loss makes {@code ofUser} fail. */
    private boolean compare(SqlClient client, NamespaceView all, NamespaceView ofUser) {
        Rights before = Rights.of(ofUser);
        Map<String, Entry> visible = RandomRights.visible(all, before);
        List<String> paths = new ArrayList<>(
                RandomRights.visible(all, new Rights(Set.of(Namespace.ROOT_INODE), false)).keySet());
        Collections.shuffle(paths, random);
        String prefix = paths.isEmpty() || random.nextBoolean()
                ? "/"
                : paths.getFirst().substring(0, paths.getFirst().lastIndexOf('/') + 1);
        Map<String, Entry> below = new TreeMap<>(visible);
        below.keySet().removeIf(path -> !path.startsWith(prefix));
        List<String> some = Stream.concat(paths.stream().limit(20), paths.stream().limit(3).map(path -> path + "/x/y"))
                .toList();
        long version = all.version();

        List<Runnable> checks = List.of(check(client, below.values().stream()
                .collect(Collectors.groupingBy(entry -> Integer.toUnsignedLong(entry.attributes().uid()),
                        Collectors.summarizingLong(entry -> entry.attributes().mtimeNs())))
                .entrySet().stream()
                .map(group -> List.of(group.getKey(), group.getValue().getCount(), group.getValue().getMax())),
                "SELECT uid, count(*), max(mtime_ns)" + FILES + " GROUP BY uid", version, prefix),
                check(client, below.entrySet().stream()
                        .sorted(Comparator.comparingLong((Map.Entry<String, Entry> file) -> -size(file))
                                .thenComparing(Map.Entry::getKey))
                        .limit(5).map(file -> List.of(size(file), file.getKey())),
                        "SELECT size, path" + FILES + " ORDER BY size DESC, path LIMIT 5", version, prefix),
                check(client,
                        below.entrySet().stream().filter(file -> size(file) == 2).map(file -> List.of(file.getKey())),
                        "SELECT path" + FILES + " AND size = 2", version, prefix),
                check(client,
                        some.stream().filter(visible::containsKey)
                                .map(path -> List.of(path, visible.get(path).inode())),
                        "SELECT f.path, f.inode FROM unnest(string_to_array(?, '//')) u(path)"
                                + " JOIN nokv.files FOR VERSION AS OF ? f ON f.path = u.path",
                        String.join("//", some), version));
        if (!before.equals(Rights.of(ofUser))) {
            return false;
        }
        checks.forEach(Runnable::run);
        return true;
    }

    private static long size(Map.Entry<String, Entry> file) {
        return file.getValue().attributes().size();
    }

    private void compareTable(SqlClient client) {
        check(client, LongStream.range(0, 3).mapToObj(g -> List.of(g, ids().filter(id -> id % 3 == g).count())),
                "SELECT g, count(*) FROM t GROUP BY g").run();
        check(client, ids().filter(id -> id % 100 == 7).mapToObj(List::of), "SELECT id FROM t WHERE id % 100 = 7")
                .run();
        check(client, ids().filter(id -> id % 3 == 2 && id > ROWS - 9).mapToObj(List::of),
                "SELECT id FROM t ORDER BY g DESC, id DESC LIMIT 3").run();
    }

    private static LongStream ids() {
        return LongStream.rangeClosed(1, ROWS);
    }

    /** Runs a query, and returns the comparison of its rows in any order. */
    private static Runnable check(SqlClient client, Stream<? extends List<?>> expected, String sql,
            Object... parameters) {
        List<String> found = client.run(sql, parameters).stream().map(Object::toString).sorted().toList();
        return () -> assertEquals(expected.map(Object::toString).sorted().toList(), found,
                sql + " " + List.of(parameters));
    }
}
