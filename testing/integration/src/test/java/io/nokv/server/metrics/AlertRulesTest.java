package io.nokv.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.server.Programs;
import io.nokv.testing.Tier;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Evaluates the example alert rules with Prometheus's own rule tester. */
@Tag(Tier.SYSTEM)
class AlertRulesTest {
    @Test
    void alertsFireAndResolveAsSpecified() throws InterruptedException {
        Programs.require("promtool", "promtool", "--version");
        Programs.Ended run = Programs.run(Map.of(), "promtool", "test", "rules",
                "examples/monitoring/alerts-test.yaml");
        assertEquals(0, run.code(), run.out());
    }
}
