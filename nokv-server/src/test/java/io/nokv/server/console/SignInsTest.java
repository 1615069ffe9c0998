package io.nokv.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.nokv.base.port.Clock;
import io.nokv.server.console.SignIns.Credentials;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SignInsTest implements Clock {
    private long nowNanos;
    private final SignIns signIns = new SignIns(this);

    @Override
    public long monotonicNanos() {
        return nowNanos;
    }

    @Override
    public long wallNanos() {
        return nowNanos;
    }

    private String begin(long user) {
        return signIns.begin(new Credentials(user, "Basic é" + user));
    }

    @Test
    void aSecretWorksUntilItIsEndedOrExpires() {
        String ended = begin(1);
        String expiring = begin(1);
        assertEquals(new Credentials(1, "Basic é1"), signIns.find(ended));
        assertNull(signIns.find("not a secret"));
        signIns.end(ended);
        assertNull(signIns.find(ended));
        nowNanos += SignIns.LIFETIME.toNanos() - 1;
        assertNotNull(signIns.find(expiring));
        nowNanos++;
        assertNull(signIns.find(expiring));
    }

    @Test
    void aUserDisplacesOnlyTheOwnSignIns() {
        String other = begin(1);
        List<String> own = IntStream.range(0, SignIns.MAX_SIGN_INS + 1).mapToObj(_ -> begin(2)).toList();
        assertEquals(own.subList(own.size() - SignIns.MAX_PER_USER, own.size()),
                own.stream().filter(secret -> signIns.find(secret) != null).toList());
        assertNotNull(signIns.find(other));
    }

    @Test
    void theOldestSignInEndsAtTheLimitOfTheServer() {
        List<String> all = IntStream.rangeClosed(0, SignIns.MAX_SIGN_INS).mapToObj(this::begin).toList();
        assertEquals(all.subList(1, all.size()), all.stream().filter(secret -> signIns.find(secret) != null).toList());
    }
}
