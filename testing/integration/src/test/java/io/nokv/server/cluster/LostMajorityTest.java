package io.nokv.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.proto.cluster.v1.Region;
import io.nokv.server.cli.CapturedRun;
import io.nokv.server.cli.support.ExitCode;
import io.nokv.testing.Tier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two of five stores are lost with the majority of some regions, and no survivor has all regions. */
@Tag(Tier.CLUSTER)
@Tag(Tier.PRIORITY)
class LostMajorityTest {
    @TempDir
    private Path directory;
    /** The version up to which the plan promises every commit. */
    private long cut = Long.MAX_VALUE;

    private static CapturedRun recover(Object... arguments) {
        return CapturedRun.of(Stream.concat(Stream.of("cluster", "recover"), Stream.of(arguments).map(Object::toString))
                .toArray(String[]::new));
    }

    private static void assertRejected(CapturedRun run, String why) {
        assertTrue(run.expect(ExitCode.FAILED).err().contains(why), run.err());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSurvivorsBecomeTheVoters(boolean keepLaterCommits) throws Exception {
        if (keepLaterCommits) {
            Tier.requireAll();
        }
        try (TestCluster cluster = TestCluster.stopped(directory, 5)) {
            Bank bank = Bank.spreadOver(cluster);
            cluster.insist("operators --pause");
            List<Region> regions = cluster.awaitThreeReplicas();
            // One run loses the root's majority, the other that of a data region.
            List<Integer> lost = (keepLaterCommits ? regions.getLast() : regions.getFirst()).getMembersList().stream()
                    .limit(2).map(Long::intValue).toList();
            List<Integer> survivors = cluster.founderIds().stream().filter(id -> !lost.contains(id)).toList();
            ClusterNode teller = cluster.node(survivors.getFirst());
            bank.startTransfers(teller);
            bank.awaitTransfers(20);
            // This survivor misses transfers, and has the only replica of a region that is left.
            int lagging = survivors.getLast();
            if (!keepLaterCommits) {
                cluster.stop(lagging);
                bank.awaitTransfers(5);
            }
            bank.close();
            long acknowledged = bank.awaitTransfers(0);
            lost.forEach(cluster::stop);
            survivors.stream().filter(id -> cluster.node(id) != null).forEach(cluster::stop);

            assertRejected(recover("--data", cluster.data(lagging), "--yes"), "cannot be recovered from it alone");
            Path plan = plan(cluster, survivors, lost, keepLaterCommits);
            assertRejected(recover("--data", cluster.data(lost.getFirst()), "--plan", plan, "--yes"), "as lost");
            assertRejected(recover("--data", cluster.data(lagging), "--plan", plan), "nothing was changed");
            for (int id : survivors) {
                recover("--data", cluster.data(id), "--plan", plan, "--yes").expect(0);
                recover("--data", cluster.data(id), "--plan", plan, "--yes").expect(0);
            }
            survivors.forEach(cluster::start);
            cluster.awaitThreeReplicas();
            long recovered = Bank.audit(ClusterChecks.url(cluster.node(lagging)));
            assertTrue(recovered >= bank.transfersUpTo(cut), recovered + " of " + acknowledged);
            CapturedRun.of("fsck", "--addr", cluster.node(lagging).grpcAddress()).expect(0);

            cluster.start(lost.getFirst());
            assertTrue(cluster.node(lost.getFirst()).ended().join().contains("was replaced by the recovered cluster"));
            cluster.stop(lost.getFirst());
            Files.move(cluster.data(lost.getLast()), directory.resolve("lost"));
            cluster.start(lost.getLast());
            cluster.awaitThreeReplicas();
            cluster.stop(lagging);
            ClusterChecks.execute(cluster.node(lost.getLast()), ClusterChecks.insert("default", "after the recovery"));
            assertEquals(recovered, Bank.audit(ClusterChecks.url(cluster.node(lost.getLast()))));
        }
    }

    private Path plan(TestCluster cluster, List<Integer> survivors, List<Integer> lost, boolean keepLaterCommits)
            throws Exception {
        Path plan = directory.resolve("plan.json");
        List<Object> arguments = new ArrayList<>(List.of("--make-plan", plan));
        for (int id : survivors) {
            recover("--data", cluster.data(id), "--report", directory.resolve(id + ".json")).expect(0);
            arguments.add(directory.resolve(id + ".json"));
        }
        assertRejected(recover(arguments.subList(0, 3).toArray()), "no report contains a replica of the key range");
        Path edited = Files.writeString(directory.resolve("edited.json"),
                Files.readString((Path) arguments.getLast()).replace("true", "false").replace("\"node\" : ",
                        "\"node\" : 1"));
        assertRejected(recover("--make-plan", plan, edited), "or it was modified");
        if (keepLaterCommits) {
            arguments.add("--keep-later-commits");
        }
        String shown = recover(arguments.toArray()).expect(0).out();
        assertTrue(shown.contains("lost nodes: " + lost.stream().sorted().toList()), shown);
        assertTrue(shown.contains(keepLaterCommits ? "may be incomplete" : "Every later commit is lost"), shown);
        if (!keepLaterCommits) {
            cut = Long.parseLong(shown.replaceAll("(?s).*Every commit up to version (\\d+).*", "$1"));
        }
        return plan;
    }
}
