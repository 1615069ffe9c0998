package io.nokv.lsm.concurrent;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.nokv.testing.Tier;
import org.jetbrains.lincheck.LincheckAssertionError;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.StressOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Answers that no order of the calls explains are failures; Lincheck prints the calls and how they interleaved. */
@Tag(Tier.INTEGRATION)
class LinearizabilityTest {
    /** Of the tree only: the model checker does not see how the skip list's links are read. */
    @Test
    @Tag("slow")
    void theTreeUnderChosenSchedules() {
        modelCheck(ConcurrentMemtable.Art.class, 6, 300);
    }

    @ParameterizedTest
    @ValueSource(classes = {ConcurrentMemtable.Art.class, ConcurrentMemtable.Skip.class})
    void memtablesUnderStress(Class<?> memtable) {
        stress(memtable, Tier.size(3, 6), Tier.size(200, 400));
    }

    @Test
    void anEngineUnderStress() {
        engineUnderStress(Tier.size(2, 4), Tier.size(25, 50));
    }

    /** The check of the check. */
    @Test
    @Tag("slow")
    void readersOfWhatIsNotShownYetAreFoundOut() {
        assertThrows(LincheckAssertionError.class, () -> stress(100, 2_000).minimizeFailedScenario(false)
                .check(ConcurrentMemtable.Careless.class));
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(classes = {ConcurrentMemtable.Art.class, ConcurrentMemtable.Skip.class})
    void memtablesForLong(Class<?> memtable) {
        stress(memtable, Tier.soak(20, 100), Tier.soak(1_000, 10_000));
    }

    @Test
    @Tag("slow")
    void theTreeForLong() {
        modelCheck(ConcurrentMemtable.Art.class, Tier.soak(10, 100), Tier.soak(500, 5_000));
    }

    @Test
    @Tag("slow")
    void anEngineForLong() {
        engineUnderStress(Tier.soak(10, 100), Tier.soak(100, 1_000));
    }

    private static void engineUnderStress(int scenarios, int runs) {
        stress(scenarios, runs).sequentialSpecification(TwoKeys.class).check(ConcurrentEngine.class);
    }

    private static void modelCheck(Class<?> structure, int scenarios, int schedules) {
        schedules(scenarios, schedules).check(structure);
    }

    private static ModelCheckingOptions schedules(int scenarios, int schedules) {
        return new ModelCheckingOptions().iterations(scenarios).invocationsPerIteration(schedules).threads(3)
                .actorsPerThread(3).actorsBefore(3).actorsAfter(1);
    }

    private static void stress(Class<?> structure, int scenarios, int runs) {
        stress(scenarios, runs).check(structure);
    }

    static StressOptions stress(int scenarios, int runs) {
        return new StressOptions().iterations(scenarios).invocationsPerIteration(runs).threads(3).actorsPerThread(3)
                .actorsBefore(2).actorsAfter(1);
    }
}
