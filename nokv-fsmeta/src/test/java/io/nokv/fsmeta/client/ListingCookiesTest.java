package io.nokv.fsmeta.client;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.exec.NamespaceUnderTest;
import io.nokv.fsmeta.exec.TestStore;
import io.nokv.fsmeta.grpc.Served;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cookie means the same place to a gateway that has never seen it. */
@Tag(Tier.SYSTEM)
class ListingCookiesTest {
    private final NamespaceUnderTest fs = TestStore.KV.namespace();
    private final Served served = new Served(fs.namespace());
    private final NamespaceClient client = served.client(true);

    @AfterEach
    void close() {
        served.close();
        fs.close();
    }

    @Test
    void aCookieIsTheBeginningOfTheHash() {
        // printf abc | sha256sum: ba7816bf8f01cfea...
        assertEquals(0x3a7816bf8f01cfeaL, ListingCookies.of(FileName.of("abc")));
    }

    @Test
    void anotherGatewayFindsNamesThatAreThereRemovedOrRenamed() {
        fs.clock.passMillis(1_000);
        long d = fs.mkdir(ROOT, "d");
        List<String> names = List.of("kept", "removed", "renamed");
        names.forEach(name -> fs.file(d, name));
        fs.clock.passMillis(1_000);
        fs.unlink(d, "removed");
        fs.clock.passMillis(100_000);
        fs.rename(d, "renamed", ROOT, "elsewhere");
        ListingCookies other = new ListingCookies(client, MOUNT, 1);
        for (String name : names) {
            assertEquals(FileName.of(name), other.name(d, ListingCookies.of(FileName.of(name))));
        }
        assertNull(other.name(d, ListingCookies.of(FileName.of("elsewhere"))));
        assertEquals(Reason.NOT_A_DIRECTORY, refusal(() -> other.name(fs.file(ROOT, "f"), 5)));
    }

    @Test
    void aCookieThatWasHandedOutCostsNoCall() {
        ListingCookies cookies = new ListingCookies(client, MOUNT, 1);
        long cookie = cookies.cookie(ROOT, FileName.of("f"));
        client.close();
        assertEquals(FileName.of("f"), cookies.name(ROOT, cookie));
    }
}
