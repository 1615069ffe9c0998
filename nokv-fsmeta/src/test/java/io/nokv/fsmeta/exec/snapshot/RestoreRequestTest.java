package io.nokv.fsmeta.exec.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.RestoreResult.Missing;
import org.junit.jupiter.api.Test;

/** The stored record of a restore. */
class RestoreRequestTest {
    /** Directory 5 at version 7, skipping missing files, from itself, in era 3. */
    private static final byte[] OF_0_9_0 = {1, 5, 7, 1, 1, 3};

    @Test
    void theRecordOfThePreviousReleaseMeansItsInode() {
        assertEquals(new RestoreRequest("m", 5, 7, 5, null, Missing.SKIP, 5, false, 3),
                RestoreRequest.decode("m", OF_0_9_0));
    }

    @Test
    void aMixedClusterGetsTheEarlierRecordWithNoWiderOrigin() {
        assertArrayEquals(OF_0_9_0, new RestoreRequest("m", 5, 7, 5, null, Missing.SKIP, 2, true, 3).encode(false));
    }

    @Test
    void anUpgradedDatabaseStoresTheSourceAndTheTarget() {
        RestoreRequest request = new RestoreRequest("m", 9, 7, 5, FileName.of("run"), Missing.RECREATE, 2, true, 3);
        assertEquals(request, RestoreRequest.decode("m", request.encode(true)));
    }
}
