package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireIndexes;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.proto.fsmeta.v1.CreateIndexRequest;
import io.nokv.proto.fsmeta.v1.DropIndexRequest;
import io.nokv.proto.fsmeta.v1.FindByXattrRequest;
import io.nokv.proto.fsmeta.v1.FindByXattrResponse;
import io.nokv.proto.fsmeta.v1.IndexInfo;
import io.nokv.proto.fsmeta.v1.ListIndexesRequest;
import io.nokv.proto.fsmeta.v1.ListIndexesResponse;

/** Indexes over extended attributes, and finding inodes by them. */
final class IndexCalls {
    private final Namespace namespace;

    IndexCalls(Namespace namespace) {
        this.namespace = namespace;
    }

    void bindTo(Binder binder) {
        binder.bind(Rpc.CREATE_INDEX, this::create);
        binder.bind(Rpc.DROP_INDEX, this::drop);
        binder.bind(Rpc.LIST_INDEXES, this::list);
        binder.bind(Rpc.FIND_BY_XATTR, this::find);
    }

    IndexInfo create(CreateIndexRequest q) {
        return WireIndexes.index(namespace.createIndex(WireRequests.mount(q.getMount()), q.getName(),
                WireRequests.xattrName(q.getXattr())));
    }

    IndexInfo drop(DropIndexRequest q) {
        return WireIndexes.index(namespace.dropIndex(WireRequests.mount(q.getMount()), q.getName()));
    }

    ListIndexesResponse list(ListIndexesRequest q) {
        ListIndexesResponse.Builder out = ListIndexesResponse.newBuilder();
        namespace.indexes(WireRequests.mount(q.getMount())).forEach(index -> out.addIndexes(WireIndexes.index(index)));
        return out.build();
    }

    FindByXattrResponse find(FindByXattrRequest q) {
        return WireIndexes.page(namespace.findByXattr(WireRequests.mount(q.getMount()),
                WireRequests.xattrName(q.getXattr()), WireIndexes.values(q),
                q.getAfter().isEmpty() ? null : q.getAfter().toByteArray(),
                ReadCalls.pageLimit(q.getLimit()), q.getVersion()));
    }
}
