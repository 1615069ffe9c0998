package io.nokv.server.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.nokv.proto.raft.v1.AdminProto;
import io.nokv.raft.admin.AdminReason;
import io.nokv.raft.store.RaftStoreOptions;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code docs/internals/raft.md} against the calls and reasons of the admin service and the options of a store. */
class RaftReferenceTest {
    private final Page page = Page.of("docs/internals/raft.md");

    @Test
    void everyCallIsListedWithItsMessages() {
        List<List<String>> defined = AdminProto.getDescriptor().findServiceByName("RaftAdmin").getMethods().stream()
                .map(call -> List.of(call.getName(), call.getInputType().getName(), call.getOutputType().getName()))
                .toList();
        assertEquals(defined, page.table("RPC", "Request", "Response", "Effect").stream()
                .map(row -> row.subList(0, 3).stream().map(Page::plain).toList()).toList());
    }

    @Test
    void everyReasonIsListedWithItsStatus() {
        List<List<String>> defined = Arrays.stream(AdminReason.values())
                .map(reason -> List.of(reason.name(), reason.code().name())).toList();
        assertEquals(defined, page.table("Reason", "gRPC status", "Cause").stream()
                .map(row -> row.subList(0, 2).stream().map(Page::plain).toList()).toList());
    }

    @Test
    void optionsHaveTheDefaultsOfThePage() throws ReflectiveOperationException {
        Defaults.check(page.table("Option", "Default", "Meaning"), RaftStoreOptions.defaults());
    }
}
