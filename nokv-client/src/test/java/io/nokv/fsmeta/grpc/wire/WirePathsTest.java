package io.nokv.fsmeta.grpc.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.UnknownFieldSet;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.proto.fsmeta.v1.ApplyRequest;
import io.nokv.proto.fsmeta.v1.EntryCondition;
import io.nokv.proto.fsmeta.v1.PathSpec;
import io.nokv.proto.fsmeta.v1.TransactStep;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A request whose path or condition cannot be understood is rejected, never applied without it. */
class WirePathsTest {
    private static final Change CHANGE = Change.unlink("m", EntryPath.of("/a")).when(Condition.version(5));
    private static final ApplyRequest REQUEST = WirePaths.apply(CHANGE, null);
    private static final UnknownFieldSet NEWER = UnknownFieldSet.newBuilder()
            .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build()).build();

    private static ApplyRequest.Builder with(EntryCondition.Builder condition) {
        return REQUEST.toBuilder().addConditions(condition);
    }

    @Test
    void malformedAndNewerRequestsAreRejected() {
        assertEquals(CHANGE, WirePaths.change(REQUEST, 0));
        for (ApplyRequest.Builder request : List.of(REQUEST.toBuilder().setUnknownFields(NEWER),
                with(EntryCondition.newBuilder()), with(EntryCondition.newBuilder().setVersion(0)),
                with(EntryCondition.newBuilder().setExists(true).setUnknownFields(NEWER)),
                with(EntryCondition.newBuilder().setExists(true).setDestination(false)),
                REQUEST.toBuilder().setPath(REQUEST.getPath().toBuilder().setSymlinksValue(9)),
                REQUEST.toBuilder().setPath(PathSpec.getDefaultInstance()), REQUEST.toBuilder().clearChange(),
                REQUEST.toBuilder().setChange(REQUEST.getChange().toBuilder().setMayFail(true)),
                REQUEST.toBuilder().setChange(TransactStep.newBuilder().setApply(REQUEST)),
                REQUEST.toBuilder().setChange(WireRequests.step(new Query.GetAttr("m", 1))))) {
            assertEquals(Reason.INVALID_ARGUMENT,
                    assertThrows(NamespaceException.class, () -> WirePaths.change(request.build(), 0)).reason(),
                    request::toString);
        }
    }

    /** Release 0.2.0 knows the steps up to field 15, and rejects a step that has none of them. */
    @Test
    void anOlderServerSeesAnEmptyStep() {
        for (Operation step : List.of(CHANGE,
                Change.of(new Mutation.Unlink("m", 1, FileName.of("a"))).when(Condition.exists()),
                new Query.Require("m", Condition.absent().of(EntryPath.of("/a"))),
                new Query.LookupPath("m", EntryPath.of("/a")))) {
            assertTrue(
                    WireRequests.step(step).getAllFields().keySet().stream().allMatch(field -> field.getNumber() > 15));
        }
    }
}
