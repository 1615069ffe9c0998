package io.nokv.fsmeta.client;

import io.nokv.fsmeta.api.ChangeClaim;
import io.nokv.fsmeta.api.ChangeFailure;
import io.nokv.fsmeta.api.ClaimedChanges;
import io.nokv.fsmeta.api.ConsumerOptions;
import io.nokv.fsmeta.api.JournalConsumer;
import io.nokv.fsmeta.api.JournalEntry;
import io.nokv.fsmeta.api.JournalInfo;
import io.nokv.fsmeta.api.JournalQuery;
import io.nokv.fsmeta.api.Journals;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireJournals;
import io.nokv.proto.fsmeta.v1.ChangesResponse;
import io.nokv.proto.fsmeta.v1.ClaimChangesRequest;
import io.nokv.proto.fsmeta.v1.CreateConsumerRequest;
import io.nokv.proto.fsmeta.v1.DropConsumerRequest;
import io.nokv.proto.fsmeta.v1.JournalRequest;
import io.nokv.proto.fsmeta.v1.JournalResponse;
import io.nokv.proto.fsmeta.v1.ReleaseChangesRequest;
import io.nokv.proto.fsmeta.v1.SetJournalRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@link Journals} of a server. */
final class RemoteJournals implements Journals {
    private final ClientConnection connection;

    RemoteJournals(ClientConnection connection) {
        this.connection = connection;
    }

    private static JournalRequest request(String mount) {
        return JournalRequest.newBuilder().setMount(mount).build();
    }

    @Override
    public JournalInfo set(String mount, long retentionMillis, long maxBytes) {
        return WireJournals.journal(connection.call(Rpc.SET_JOURNAL, SetJournalRequest.newBuilder().setMount(mount)
                .setRetentionMs(retentionMillis).setMaxBytes(maxBytes).build()));
    }

    @Override
    public void drop(String mount) {
        connection.call(Rpc.DROP_JOURNAL, request(mount));
    }

    @Override
    public @Nullable JournalInfo find(String mount) {
        JournalResponse response = connection.call(Rpc.GET_JOURNAL, request(mount));
        return response.hasJournal() ? WireJournals.journal(response) : null;
    }

    @Override
    public List<JournalEntry> read(String mount, JournalQuery query, int limit) {
        return WireJournals.changes(connection.call(Rpc.READ_CHANGES, WireJournals.request(mount, query, limit)));
    }

    @Override
    public JournalConsumer createConsumer(String mount, String name, long directory, long afterVersion,
            boolean audit) {
        return createConsumer(mount, name, directory, afterVersion, audit, "", ConsumerOptions.NONE);
    }

    @Override
    public JournalConsumer createConsumer(String mount, String name, long directory, long afterVersion, boolean audit,
            String followPath, ConsumerOptions options) {
        return WireJournals.consumer(connection.call(Rpc.CREATE_CONSUMER,
                CreateConsumerRequest.newBuilder().setMount(mount).setName(name).setDirectory(directory)
                        .setAfterVersion(afterVersion).setAudit(audit).setFollowPath(followPath)
                        .setSettings(WireJournals.options(options)).build()));
    }

    @Override
    public void dropConsumer(String mount, String name) {
        connection.call(Rpc.DROP_CONSUMER, DropConsumerRequest.newBuilder().setMount(mount).setName(name).build());
    }

    @Override
    public List<JournalConsumer> consumers(String mount) {
        return connection.call(Rpc.LIST_CONSUMERS, request(mount)).getConsumersList().stream()
                .map(WireJournals::consumer).toList();
    }

    @Override
    public ClaimedChanges claim(String mount, String consumer, ChangeClaim claim) {
        ChangesResponse response = connection.call(Rpc.CLAIM_CHANGES, ClaimChangesRequest.newBuilder().setMount(mount)
                .setConsumer(consumer).setLimit(claim.limit()).setLeaseMs(claim.leaseMillis())
                .setWaitMs(claim.waitMillis()).setReader(claim.reader()).build());
        return new ClaimedChanges(WireJournals.changes(response), response.getActiveReader());
    }

    @Override
    public void release(String mount, String consumer, List<Long> ids, String reader) {
        connection.call(Rpc.RELEASE_CHANGES, ReleaseChangesRequest.newBuilder().setMount(mount).setConsumer(consumer)
                .addAllIds(ids).setReader(reader).build());
    }

    @Override
    public void fail(String mount, String consumer, ChangeFailure failure) {
        connection.call(Rpc.RELEASE_CHANGES, WireJournals.request(mount, consumer, failure));
    }

    @Override
    public JournalInfo setOmitsLinkChanges(String mount, long retentionMillis, long maxBytes, boolean omits) {
        throw onlyInSql("omit link changes from a journal");
    }

    @Override
    public void alterConsumer(String mount, String name, ConsumerOptions options) {
        throw onlyInSql("alter a consumer");
    }

    @Override
    public void requeue(String mount, String consumer, long id) {
        throw onlyInSql("requeue a change");
    }

    @Override
    public void discard(String mount, String consumer, long id) {
        throw onlyInSql("discard a change");
    }

    private static NamespaceException onlyInSql(String action) {
        return new NamespaceException(Reason.UNSUPPORTED, "cannot " + action + " over gRPC; use SQL");
    }
}
