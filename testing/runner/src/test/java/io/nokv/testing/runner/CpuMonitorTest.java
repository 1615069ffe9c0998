package io.nokv.testing.runner;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class CpuMonitorTest {
    private static CpuMonitor.Ticks ticks(String columns) {
        return CpuMonitor.Ticks.parse(List.of("cpu  " + columns, "cpu0 0", "cpu1 0", "ctxt 5"));
    }

    private static boolean hadIdleTime(String columns, int usableCores) {
        return ticks(columns).hadIdleTimeSince(ticks("0 0 0 1000 0 0 0 0 0 0"), usableCores);
    }

    @Test
    void waitingForTheDiskIsIdleTime() {
        assertTrue(hadIdleTime("100 0 60 1040 0 0 0 0 0 0", 2));
        assertTrue(hadIdleTime("100 0 60 1000 40 0 0 0 0 0", 2));
        assertFalse(hadIdleTime("100 20 60 1020 0 0 0 0 0 0", 2));
    }

    @Test
    void stolenTimeAndTheCoresOutsideAContainerAreNotIdleTime() {
        assertFalse(hadIdleTime("100 0 0 1000 0 0 0 100 0 0", 2));
        assertFalse(hadIdleTime("100 0 0 1100 0 0 0 0 0 0", 1));
    }

    @Test
    void countersThatDoNotAdvanceShowNoIdleTime() {
        assertFalse(hadIdleTime("0 0 0 1000 0 0 0 0 0 0", 2));
    }
}
