package io.nokv.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.nokv.fsmeta.api.User;
import io.nokv.fsmeta.exec.Replay;
import io.nokv.fsmeta.txn.TxnRunner;
import io.nokv.server.access.TwinRound.Profile;
import io.nokv.server.access.UserCalls.Call;
import io.nokv.server.access.UserCalls.Kind;
import io.nokv.sql.api.SqlEngine;
import io.nokv.sql.catalog.Catalog;
import io.nokv.sql.catalog.NamespaceTable;
import io.nokv.sql.catalog.TableFunction;
import io.nokv.testing.SourceTree;
import io.nokv.testing.Tier;
import java.io.IOException;
import java.nio.file.Files;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two servers differ only in what a user may not see. The same random calls of that user must get the same responses from both, and must leave
 * everything unchanged that the user may not change. {@code -Dnokv.steps=N} sets the number of calls, and {@code -Dnokv.seconds=N} the least
 * duration.
 */
@Tag(Tier.INTEGRATION)
class NonInterferenceTest {
    private static final int STEPS = Integer.getInteger("nokv.steps", Tier.size(400, Tier.soak(5_000, 100_000)));
    private static final long SECONDS = Long.getLong("nokv.seconds", 0);
    private static final int STEPS_PER_ROUND = 300;
    private static final int STEPS_PER_CROSSING = 40;
    /** After this many rounds the servers are replaced. */
    private static final int MAX_ROUNDS = 35;
    private static final Pattern INTERNAL_ERROR = Pattern.compile("failed: (INTERNAL|UNKNOWN|XX0|500)|\"INTERNAL\"");
    /** The usage of a quota counts what modes hide. It appears in gRPC, in JSON, and as the last two columns of a table. */
    private static final Pattern USAGE = Pattern.compile("used_(bytes|inodes)\"?: ?\\d+ ?");
    /** A version or cursor of the test's clock. Its counter reveals how much else was committed in the same millisecond. */
    private static final Pattern VERSION = Pattern.compile("\\b4632\\d{14}\\b");

    private final List<Kind> kinds = UserCalls.all(Catalog.names().toList());
    private final Deque<Kind> deck = new ArrayDeque<>();
    private final Deque<Crossing.Plan> plans = new ArrayDeque<>();
    private final Set<Crossing.Way> crossed = EnumSet.noneOf(Crossing.Way.class);
    /** The numbers of calls and of successful calls, by kind. */
    private final Map<String, int[]> outcomes = new TreeMap<>();

    @Test
    @Tag(Tier.SYSTEM)
    void hiddenRowsChangeNoResponseAndNoCallChangesThem() throws Exception {
        Replay.run(NonInterferenceTest.class, "hiddenRowsChangeNoResponseAndNoCallChangesThem", entropy -> {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
            // The whole deck must be drawn, or a kind of call could be missed.
            int steps = Math.max(STEPS, kinds.stream().mapToInt(Kind::weight).sum());
            IntPredicate goesOn = round -> round < Math.ceilDiv(steps, STEPS_PER_ROUND) || System.nanoTime() - end < 0;
            for (int first = 0; goesOn.test(first); first += MAX_ROUNDS) {
                int done = first;
                play(new Random(entropy.nextLong()), round -> round < MAX_ROUNDS && goesOn.test(done + round));
                System.out.println(outcomes.values().stream().mapToInt(counts -> counts[0]).sum() + " calls so far");
            }
        });
        int calls = outcomes.values().stream().mapToInt(counts -> counts[0]).sum();
        int succeeded = outcomes.values().stream().mapToInt(counts -> counts[1]).sum();
        System.out.println(calls + " calls with equal responses, " + succeeded + " successful; never successful: "
                + outcomes.keySet().stream().filter(kind -> outcomes.get(kind)[1] == 0).toList());
        assertEquals(kinds.size(), outcomes.size(), "every kind of call was made");
        assertEquals(EnumSet.allOf(Crossing.Way.class), crossed, "every kind of crossing was made");
        assertTrue(succeeded > calls / 4, "most calls fail, so the test compares little");
    }

    private void play(Random random, IntPredicate hasRound) throws Exception {
        try (TwinServer first = new TwinServer(); TwinServer second = new TwinServer()) {
            List<TwinServer> twins = List.of(first, second);
            assertEquals(Set.of(UserCalls.SERVICE.getFullName()), first.services().stream()
                    .filter(name -> !name.matches("grpc\\.(health|reflection)\\..*")).collect(Collectors.toSet()),
                    "add the service to UserCalls");
            for (TwinServer twin : twins) {
                twin.clients.console().statements().begin("SELECT '" + TwinRound.SECRET + twins.indexOf(twin) + "'",
                        new SqlEngine.SessionOptions("default", "root", "root", ZoneOffset.UTC), twin, () -> {
                            throw new AssertionError("the user cancelled a statement of root");
                        });
            }
            for (int number = 0; hasRound.test(number); number++) {
                Profile profile = List.of(Profile.values()).get(number % Profile.values().length);
                play(twins, new TwinRound(twins, random, number, profile), random);
            }
        }
    }

    private void play(List<TwinServer> twins, TwinRound round, Random random) throws Exception {
        try (UserConnection first = new UserConnection(twins.get(0), round);
                UserConnection second = new UserConnection(twins.get(1), round)) {
            List<String> tables = round.fixedTables();
            int nextCrossing = 0;
            for (int step = 0; step < STEPS_PER_ROUND; step++) {
                List<Kind> next = new ArrayList<>();
                // A change of a mount's settings makes open transactions conflict, which is documented as observable.
                boolean idle = !first.session.inTransaction();
                if (step == STEPS_PER_ROUND - 10) {
                    round.replaceUser();
                } else if (step > STEPS_PER_ROUND - 40 && idle) {
                    round.freeze();
                } else if (step >= nextCrossing && idle) {
                    nextCrossing += STEPS_PER_CROSSING;
                    if (cross(round, random)) {
                        next.addAll(EarlierStates.KINDS);
                    }
                } else if (random.nextInt(25) == 0) {
                    round.changeBorder();
                } else if (random.nextInt(40) == 0 && idle) {
                    round.changeHidden();
                }
                next.add(nextKind(random));
                for (Kind kind : next) {
                    Call call = kind.next().apply(new Arguments(random, round, round.granted()));
                    try {
                        compare(twins, round, kind, call, List.of(first, second));
                    } catch (AssertionError e) {
                        throw new AssertionError(
                                round.profile + " " + round.user + ", step " + step + ", " + kind.name() + ": "
                                        + call.description() + "\n" + e.getMessage(),
                                e);
                    }
                }
            }
            assertEquals(tables, round.fixedTables(), "the user changed a table without the privilege");
        }
    }

    /** Draws without replacement, and repeats a crossing that was prevented. */
    private boolean cross(TwinRound round, Random random) {
        if (plans.isEmpty()) {
            plans.addAll(Crossing.Plan.shuffled(random));
        }
        boolean succeeded = round.cross(plans.element());
        if (succeeded) {
            crossed.add(plans.remove().way());
        }
        return succeeded;
    }

    /** Draws without replacement, so that a short run makes every kind of call. */
    private Kind nextKind(Random random) {
        if (deck.isEmpty()) {
            List<Kind> cards = new ArrayList<>();
            kinds.forEach(kind -> cards.addAll(Collections.nCopies(kind.weight(), kind)));
            Collections.shuffle(cards, random);
            deck.addAll(cards);
        }
        return deck.remove();
    }

    private void compare(List<TwinServer> twins, TwinRound round, Kind kind, Call call,
            List<UserConnection> connections) throws Exception {
        List<String> responses = new ArrayList<>();
        boolean committed = false;
        for (int side = 0; side < 2; side++) {
            TwinServer twin = twins.get(side);
            long version = twin.admin.readVersion();
            List<User> users = twin.admin.users().all();
            // Allowed: observable-facts
            String response = VERSION.matcher(call.action().run(connections.get(side)))
                    .replaceAll(match -> "version of " + (Long.parseLong(match.group()) >>> TxnRunner.LOGICAL_BITS));
            assertFalse(INTERNAL_ERROR.matcher(response).find(), response);
            assertEquals(users, twin.admin.users().all());
            responses.add(round.profile.hasUid() ? withoutUsage(kind, response) : response);
            committed |= twin.settle() != version;
        }
        int mismatch = Arrays.mismatch(responses.get(0).toCharArray(), responses.get(1).toCharArray());
        assertEquals(-1, mismatch, () -> "the responses differ:\n" + around(responses.get(0), mismatch) + "\n"
                + around(responses.get(1), mismatch));
        int[] counts = outcomes.computeIfAbsent(kind.name(), _ -> new int[2]);
        counts[0]++;
        counts[1] += responses.getFirst().startsWith(UserConnection.FAILED) ? 0 : 1;
        if (committed) {
            requireUnchanged(round, twins.getFirst().admin.users().find("root").id());
        }
    }

    private static String around(String response, int at) {
        return response.substring(Math.max(0, at - 300), Math.min(response.length(), at + 300));
    }

    private static String withoutUsage(Kind kind, String response) {
        return kind.name().equals("SELECT * FROM quotas")
                ? response.replaceAll(", \\d+, \\d+]", "")
                : USAGE.matcher(response).replaceAll("");
    }

    private static void requireUnchanged(TwinRound round, long administrator) {
        List<Map<String, MountContents>> before = List.copyOf(round.contents);
        List<Map<String, Set<Long>>> fixed = List.of(new TreeMap<>(), new TreeMap<>());
        for (int side = 0; side < 2; side++) {
            for (String mount : before.get(side).keySet()) {
                fixed.get(side).put(mount, round.fixed(side, mount));
            }
        }
        round.read();
        for (int side = 0; side < 2; side++) {
            for (String mount : before.get(side).keySet()) {
                MountContents was = before.get(side).get(mount);
                MountContents is = round.contents.get(side).get(mount);
                Set<Long> touchable = mount.equals(round.mount) ? round.touchable() : Set.of();
                Set<String> old = was.facts(fixed.get(side).get(mount), touchable, administrator);
                Set<String> now = is.facts(fixed.get(side).get(mount), touchable, administrator);
                assertEquals(old.stream().filter(fact -> !now.contains(fact)).toList(),
                        now.stream().filter(fact -> !old.contains(fact)).toList(), "the call changed mount " + mount);
                Map<Long, String> removals = was.removals();
                is.removals()
                        .forEach((directory, origin) -> assertEquals(removals.getOrDefault(directory, origin), origin));
            }
        }
    }

    @Test
    void theGeneratorCoversEveryRpc() {
        for (MethodDescriptor method : UserCalls.SERVICE.getMethods()) {
            assertEquals(Set.of(), RandomRequests.uncovered(method.getInputType()), "add a rule to RandomRequests");
            assertEquals(UserCalls.CLIENT_STREAMS.contains(method.getName()), method.isClientStreaming(),
                    "teach UserConnection how " + method.getName() + " is called");
        }
    }

    @Test
    void theGeneratorCoversEveryTableAndFunction() {
        Set<String> names = Stream.of(
                Stream.of(NamespaceTable.values()).map(NamespaceTable::tableName), Stream.of("PATH_OF", "INODE_OF"),
                Stream.of(TableFunction.values()).map(TableFunction::name), Stream.of("pg_catalog"))
                .flatMap(stream -> stream)
                .map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toCollection(TreeSet::new));
        assertEquals(names, new TreeSet<>(UserCalls.STATEMENTS.keySet()), "add statements to UserCalls");
    }

    /** The handlers route by string labels, so the paths are taken from their sources. */
    @Test
    void theGeneratorCoversEveryHttpPath() throws IOException {
        Set<String> paths = new TreeSet<>();
        for (String source : List.of("http/OperatorEndpoint.java", "console/Console.java", "console/DataPages.java")) {
            Pattern.compile("(?:case |(?:path|name)\\.equals\\()\"([a-z/]+)\"")
                    .matcher(Files.readString(SourceTree.resolve("nokv-server/src/main/java/io/nokv/server/" + source)))
                    .results()
                    .forEach(match -> paths.add(match.group(1)));
        }
        assertTrue(paths.contains("/metrics") && paths.contains("hot"), paths::toString);
        // These are the modes of the SQL page.
        paths.removeAll(List.of("read", "write", "explain"));
        paths.removeAll(UserCalls.PATHS);
        paths.removeAll(UserCalls.CONSOLE_API);
        assertEquals(Set.of(), paths, "add the paths to UserCalls");
    }
}
