package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.ClaimedChanges;
import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireJournals;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.proto.fsmeta.v1.ChangesResponse;
import io.nokv.proto.fsmeta.v1.ClaimChangesRequest;
import io.nokv.proto.fsmeta.v1.ConsumerInfo;
import io.nokv.proto.fsmeta.v1.ConsumersResponse;
import io.nokv.proto.fsmeta.v1.CreateConsumerRequest;
import io.nokv.proto.fsmeta.v1.DropConsumerRequest;
import io.nokv.proto.fsmeta.v1.JournalRequest;
import io.nokv.proto.fsmeta.v1.JournalResponse;
import io.nokv.proto.fsmeta.v1.ReadChangesRequest;
import io.nokv.proto.fsmeta.v1.ReleaseChangesRequest;
import io.nokv.proto.fsmeta.v1.SetJournalRequest;

/** The handlers for journals and their consumers. */
final class JournalCalls {
    private final Namespace namespace;

    JournalCalls(Namespace namespace) {
        this.namespace = namespace;
    }

    void bindTo(Binder binder) {
        binder.bind(Rpc.SET_JOURNAL, this::set);
        binder.bind(Rpc.DROP_JOURNAL, this::drop);
        binder.bind(Rpc.GET_JOURNAL, this::get);
        binder.bind(Rpc.READ_CHANGES, this::read);
        binder.bind(Rpc.CREATE_CONSUMER, this::createConsumer);
        binder.bind(Rpc.DROP_CONSUMER, this::dropConsumer);
        binder.bind(Rpc.LIST_CONSUMERS, this::consumers);
        binder.bind(Rpc.CLAIM_CHANGES, this::claim);
        binder.bind(Rpc.RELEASE_CHANGES, this::release);
    }

    JournalResponse set(SetJournalRequest q) {
        return WireJournals
                .journal(namespace.journals().set(WireRequests.mount(q.getMount()), q.getRetentionMs(),
                        q.getMaxBytes()));
    }

    JournalResponse drop(JournalRequest q) {
        namespace.journals().drop(WireRequests.mount(q.getMount()));
        return JournalResponse.getDefaultInstance();
    }

    JournalResponse get(JournalRequest q) {
        return WireJournals.journal(namespace.journals().find(WireRequests.mount(q.getMount())));
    }

    ChangesResponse read(ReadChangesRequest q) {
        return WireJournals.changes(
                namespace.journals().read(WireRequests.mount(q.getMount()), WireJournals.query(q), q.getLimit()), "");
    }

    ConsumerInfo createConsumer(CreateConsumerRequest q) {
        return WireJournals.consumer(namespace.journals().createConsumer(WireRequests.mount(q.getMount()), q.getName(),
                q.getDirectory() == 0 ? Namespace.ROOT_INODE : q.getDirectory(), q.getAfterVersion(), q.getAudit(),
                q.getFollowPath(), WireJournals.options(q.getSettings())));
    }

    ConsumersResponse dropConsumer(DropConsumerRequest q) {
        namespace.journals().dropConsumer(WireRequests.mount(q.getMount()), q.getName());
        return ConsumersResponse.getDefaultInstance();
    }

    ConsumersResponse consumers(JournalRequest q) {
        return ConsumersResponse.newBuilder().addAllConsumers(namespace.journals()
                .consumers(WireRequests.mount(q.getMount())).stream().map(WireJournals::consumer).toList()).build();
    }

    ChangesResponse claim(ClaimChangesRequest q) {
        ClaimedChanges claimed = namespace.journals().claim(WireRequests.mount(q.getMount()), q.getConsumer(),
                new ChangeClaim(q.getLimit(), q.getLeaseMs() == 0 ? ChangeClaim.DEFAULT_LEASE_MILLIS : q.getLeaseMs(),
                        q.getWaitMs(), q.getReader()));
        return WireJournals.changes(claimed.changes(), claimed.activeReader());
    }

    ChangesResponse release(ReleaseChangesRequest q) {
        if (!q.getError().isEmpty() || q.getEffectValue() != 0) {
            namespace.journals().fail(WireRequests.mount(q.getMount()), q.getConsumer(), WireJournals.failure(q));
            return ChangesResponse.newBuilder().setFailureRecorded(true).build();
        }
        namespace.journals().release(WireRequests.mount(q.getMount()), q.getConsumer(), q.getIdsList(), q.getReader());
        return ChangesResponse.getDefaultInstance();
    }
}
