package io.nokv.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.nokv.base.port.Clock;
import io.nokv.base.system.WaitFree;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.server.config.UsersSection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** The token bucket, in a time that the test sets. */
class UserQuotasTest implements Clock {
    private long nowNanos = -5_000_000_000L;
    private final List<Long> delaysMillis = new ArrayList<>();
    private final UserQuotas quotas = new UserQuotas(
            new UsersSection(null, 4, null, 1_000, Map.of("free", new UsersSection.Quota(null, 0, null, null))),
            "root"::equals, this, nanos -> delaysMillis.add(nanos / 1_000_000));

    @Override
    public long monotonicNanos() {
        return nowNanos;
    }

    @Override
    public long wallNanos() {
        return 0;
    }

    private void request(String user, int times) {
        for (int i = 0; i < times; i++) {
            quotas.of(user).admitRequest();
        }
    }

    @Test
    void aBurstPassesThenRequestsWaitThenTheyAreRefused() {
        request("ada", 8);
        assertEquals(List.of(250L, 500L, 750L, 1_000L), delaysMillis);
        NamespaceException refused = assertThrows(NamespaceException.class, () -> request("ada", 1));
        assertEquals(Reason.OVERLOADED, refused.reason());
        assertEquals("user ada has reached the quota of 4 requests per second (users.maxRequestsPerSecond)",
                refused.getMessage());
        assertTrue(quotas.metrics().contains("nokv_user_quota_delays_total 4\n"), quotas.metrics());
        assertTrue(quotas.metrics().contains("nokv_user_quota_refusals_total{quota=\"requests\"} 1\n"));

        // Idle time saves up one burst and no more.
        nowNanos += 3_600_000_000_000L;
        delaysMillis.clear();
        request("ada", 5);
        assertEquals(List.of(250L), delaysMillis);
    }

    @Test
    void aRefundedRequestCostsNothing() {
        request("ada", 4);
        quotas.of("ada").refundRequest();
        request("ada", 2);
        assertEquals(List.of(250L), delaysMillis);
    }

    @Test
    void othersAreNotSlowedDown() {
        request("ada", 4);
        request("bob", 4);
        List.of("root", "free", "").forEach(user -> request(user, 100));
        assertEquals(List.of(), delaysMillis);
    }

    @Test
    void anEventLoopHandsADelayedRequestOverWithoutPayingForIt() throws Exception {
        request("ada", 4);
        FutureTask<?> tried = new FutureTask<>(() -> assertThrows(WaitFree.WouldWait.class, () -> request("ada", 1)));
        final class Loop extends Thread implements WaitFree {
            Loop() {
                super(tried);
            }
        }
        new Loop().start();
        tried.get();
        request("ada", 1);
        assertEquals(List.of(250L), delaysMillis);
    }

    @Test
    void aClientCanShortenItsTimeLimitAndNotRaiseIt() {
        UserQuotas.Account ada = quotas.of("ada");
        assertEquals(List.of(1_000L, 999L, 1_000L, 1_000L, 0L), List.of(ada.timeoutMillis(0), ada.timeoutMillis(999),
                ada.timeoutMillis(1_001), quotas.of("free").timeoutMillis(0), quotas.of("root").timeoutMillis(0)));
    }
}
