package io.nokv.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.sim.cluster.OperationCosts.Cost;
import io.nokv.testing.Tier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks by counting that operations keep their cost budgets, and that their costs are independent of the size of the cluster. */
@Tag(Tier.INTEGRATION)
class OperationCostTest {
    @Nested
    class Background extends BackgroundCosts {}

    @Nested
    class SingleServer extends ServerBudgets {}

    @Nested
    class Cluster extends ClusterBudgets {}

    @Nested
    class Statements extends StatementBudgets {}

    @Nested
    class Reports extends ReportBudgets {}

    @Nested
    class Paths extends PathCosts {}

    private static void assertFileOperationsStayInTheirRegion(Map<String, Cost> costs) {
        for (String operation : List.of("create", "setattr", "write", "truncate", "unlink")) {
            Cost cost = costs.get(operation);
            assertEquals(List.of(1, 1, Set.of(NodeCall.TIMESTAMPS)),
                    List.of(cost.steps(), cost.regions(), cost.calls().keySet()),
                    operation + ": steps, regions and calls");
        }
    }

    @Nested
    class ChangeLog extends ChangeLogCosts {}

    @Test
    void costsAreBoundedAndTheSameOnFewAndManyStores() {
        Map<String, Cost> costs = OperationCosts.measure(6, PlantedBug.NONE);
        costs.forEach(
                (operation, cost) -> System.out.println(operation + ": " + cost.messages() + " messages, " + cost));
        assertFileOperationsStayInTheirRegion(costs);
        assertEquals(new Cost(0, 0, Map.of(NodeCall.TIMESTAMPS, 1), 0), costs.get("stat"));
        for (String operation : List.of("mkdir", "rename")) {
            Cost cost = costs.get(operation);
            assertTrue(cost.steps() <= 2 && cost.regions() >= 2, operation + ": " + cost);
        }
        assertEquals(costs,
                OperationCosts.measure(Integer.getInteger("nokv.sim.stores", Tier.size(8, 100)), PlantedBug.NONE));
    }

    @Test
    @Tag(Tier.SLOW)
    void aCreateThatChecksARowOfTheRootIsFound() {
        Map<String, Cost> costs = OperationCosts.measure(6, PlantedBug.COMMITS_CHECK_THE_ROOT);
        assertThrows(AssertionError.class, () -> assertFileOperationsStayInTheirRegion(costs));
    }

    @Nested
    class Quotas extends QuotaCosts {}
}
