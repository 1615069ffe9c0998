package io.nokv.base.login;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.testing.CapturedLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The bounds of the log of failed logins. */
class FailedLoginsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final FailedLogins logins = new FailedLogins("test", nanos::get);

    private static List<String> own(CapturedLog log) {
        return log.messages().stream().filter(line -> line.startsWith("failed test ")).toList();
    }

    @Test
    void theRateIsBoundedAndTheRestIsCounted() {
        try (CapturedLog log = new CapturedLog(FailedLogins.LOGGER)) {
            for (int i = 0; i < FailedLogins.MAX_PER_MINUTE + 500; i++) {
                logins.log("::1", "ada", "wrong");
            }
            assertEquals(FailedLogins.MAX_PER_MINUTE, own(log).size());
            nanos.addAndGet(Duration.ofMinutes(1).toNanos());
            logins.log("::1", "bob", "wrong");
            assertEquals("failed test login from ::1 as \"bob\": wrong (500 earlier failures were not logged)",
                    own(log).get(FailedLogins.MAX_PER_MINUTE));
        }
    }

    @Test
    void aClientCannotForgeOrInflateLines() {
        try (CapturedLog log = new CapturedLog(FailedLogins.LOGGER)) {
            logins.log("::1", "a\"\nb", "x".repeat(10_000));
            assertEquals(List.of("failed test login from ::1 as \"a??b\": " + "x".repeat(300) + "..."), own(log));
        }
    }
}
