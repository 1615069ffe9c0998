package io.nokv.sim.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.sim.SecondJvm;
import io.nokv.sim.Seeds;
import io.nokv.sim.Shrinking;
import io.nokv.sim.world.World;
import io.nokv.testing.Tier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The production core in clusters of three to five machines that fail in every way they can. For hours:
 * {@code ./nokv test RaftSimTest#hours -Dnokv.sim.minutes=600}.
 */
@Tag(Tier.INTEGRATION)
class RaftSimTest {
    private static final String STORMS = "theRulesOfRaftHoldInEveryStorm";
    /** Of a build, whose seeds are the same each time; {@link #hours} takes others and more. */
    private static final int RUNS = Tier.size(15, 150);

    /** What all runs of a test had in them. */
    private static final class Totals {
        private final long[] counts = new long[8];

        void add(RaftStory.Outcome outcome) {
            counts[0]++;
            counts[1] += outcome.virtualNanos();
            counts[2] += outcome.faults();
            counts[3] += outcome.elections();
            counts[4] += outcome.acknowledged();
            counts[5] += outcome.decided() ? 1 : 0;
            counts[6] += outcome.rotten();
            counts[7] += outcome.broken();
        }

        @Override
        public String toString() {
            return "raft: %d runs, %.2f simulated hours, %d faults, %d elections, %d acknowledged writes, %d histories decided, %d disks rotted, %d of them found out"
                    .formatted(counts[0], counts[1] / 3.6e12, counts[2], counts[3], counts[4], counts[5], counts[6],
                            counts[7]);
        }
    }

    @Test
    void theRulesOfRaftHoldInEveryStorm() {
        Totals totals = new Totals();
        Seeds.run(RaftSimTest.class, STORMS, RUNS,
                (seed, replay) -> totals.add(RaftStory.run(seed, replay, null, Shrinking.kept())));
        System.out.println(totals);
    }

    @Test
    @Tag("slow")
    void hours() {
        Totals totals = new Totals();
        long end = System.nanoTime() + Long.getLong("nokv.sim.minutes", 2) * 60_000_000_000L;
        while (System.nanoTime() < end) {
            Seeds.run(RaftSimTest.class, STORMS, 50,
                    (seed, replay) -> totals.add(RaftStory.run(seed, replay, null, Shrinking.kept())));
        }
        System.out.println(totals);
    }

    private static World storm(long seed, String replay) {
        World world = new World(seed, replay);
        new RaftStory(world, null, null).run();
        return world;
    }

    /** Prints the trace of one storm; what the second virtual machine runs. */
    static final class Main {
        private Main() {}

        public static void main(String[] arguments) {
            System.out.println(storm(Long.parseLong(arguments[0]), "none").trace().summary());
        }
    }

    @Test
    void oneSeedIsOneTraceHereAndInASecondVirtualMachine() {
        Seeds.run(RaftSimTest.class, "oneSeedIsOneTraceHereAndInASecondVirtualMachine", 1, (seed, replay) -> {
            World here = storm(seed, replay);
            assertTrue(here.trace().events() > 100, "a dull run: " + here.trace().summary());
            assertEquals(here.trace().summary(), storm(seed, replay).trace().summary());
            assertEquals(here.trace().summary(), SecondJvm.run(Main.class, Long.toString(seed)));
        });
    }
}
