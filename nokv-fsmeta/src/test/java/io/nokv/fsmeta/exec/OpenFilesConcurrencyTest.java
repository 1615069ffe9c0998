package io.nokv.fsmeta.exec;

import static io.nokv.fsmeta.exec.NamespaceUnderTest.MOUNT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.ROOT;
import static io.nokv.fsmeta.exec.NamespaceUnderTest.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.SetAttrOption;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.fsck.Fsck;
import io.nokv.testing.Tier;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Open files beside those who remove, close and write them at the same time. */
@Tag(Tier.SYSTEM_CASES)
@ParameterizedClass
@EnumSource(TestStore.class)
@Tag(Tier.INTEGRATION)
class OpenFilesConcurrencyTest {
    private static final int ROUNDS = 60;

    private final NamespaceUnderTest fs;

    OpenFilesConcurrencyTest(TestStore store) {
        fs = store.namespace();
    }

    @AfterEach
    void everythingIsStillWhole() {
        assertEquals(0, fs.namespace().quota(MOUNT, ROOT).usedInodes(), "nothing stays without a name");
        assertEquals(List.of(), Fsck.findings(fs.runner.latest(), 10));
        fs.close();
    }

    private long session() {
        return fs.namespace().createSession(MOUNT, "", 0).id();
    }

    @Test
    void aFileIsOpenedOrGoneNeverBoth() throws Exception {
        // The first session comes while files are removed, too.
        for (int round = 0; round < ROUNDS; round++) {
            long file = fs.file(ROOT, "f");
            long[] session = new long[1];
            List<Reason> refused = Together.run(2, i -> refusal(() -> {
                if (i == 0) {
                    fs.unlink(ROOT, "f");
                } else {
                    session[0] = session();
                    fs.apply(new Mutation.Open(MOUNT, file, session[0]));
                }
            }));
            assertEquals(refused.get(1), refusal(() -> fs.stat(file)));
            if (refused.get(1) == null) {
                fs.apply(new Mutation.Close(MOUNT, file, session[0]));
            }
            assertEquals(Reason.NOT_FOUND, refusal(() -> fs.stat(file)));
        }
    }

    @Test
    void theFileGoesWithWhoeverClosesLast() throws Exception {
        long[] sessions = {session(), session(), session()};
        for (int round = 0; round < ROUNDS; round++) {
            long file = fs.file(ROOT, "f");
            for (long session : sessions) {
                fs.apply(new Mutation.Open(MOUNT, file, session));
            }
            Together.run(4, i -> refusal(() -> {
                if (i == 3) {
                    fs.unlink(ROOT, "f");
                } else {
                    fs.apply(new Mutation.Close(MOUNT, file, sessions[i]));
                }
            }));
            assertEquals(Reason.NOT_FOUND, refusal(() -> fs.stat(file)));
        }
    }

    @Test
    void appendersDoNotCutEachOtherOff() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            long file = fs.file(ROOT, "f");
            Together.run(3, i -> refusal(() -> fs.apply(new Mutation.SetAttr(MOUNT, file, null, null, null,
                    (i + 1) * 100L, null, null, null).with(SetAttrOption.SIZE_AT_LEAST, SetAttrOption.MTIME_NOW))));
            assertEquals(300, fs.stat(file).size());
            fs.unlink(ROOT, "f");
        }
    }
}
