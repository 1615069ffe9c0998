package io.nokv.fsmeta.client;

import io.nokv.fsmeta.api.Import;
import io.nokv.fsmeta.api.KeptAttributes;
import io.nokv.fsmeta.api.ScanStatus;
import io.nokv.fsmeta.api.ScanStep;
import io.nokv.fsmeta.api.Source;
import io.nokv.fsmeta.api.SourceChange;
import io.nokv.fsmeta.api.Sources;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireKeptAttributes;
import io.nokv.fsmeta.grpc.wire.WireScans;
import io.nokv.fsmeta.grpc.wire.WireSources;
import io.nokv.proto.fsmeta.v1.ListSourcesRequest;
import java.util.List;

/** The {@link Sources} of a server. */
record RemoteSources(ClientConnection connection) implements Sources {
    @Override
    public List<Source> list(String mount, long version) {
        return connection
                .call(Rpc.LIST_SOURCES, ListSourcesRequest.newBuilder().setMount(mount).setVersion(version).build())
                .getSourcesList().stream().map(WireSources::source).toList();
    }

    @Override
    public Source change(String mount, long directory, SourceChange change) {
        return WireSources.source(connection.call(Rpc.CHANGE_SOURCE, WireSources.request(mount, directory, change)));
    }

    @Override
    public List<List<Sources.Match>> find(String mount, long directory, List<Sources.Identity> identities) {
        return WireSources
                .matches(connection.call(Rpc.FIND_IDENTITIES, WireSources.findRequest(mount, directory, identities)));
    }

    @Override
    public List<Import> imports(String mount, long version) {
        return WireScans.imports(connection.call(Rpc.LIST_IMPORTS,
                ListSourcesRequest.newBuilder().setMount(mount).setVersion(version).build()));
    }

    @Override
    public ScanStatus scan(String mount, long directory, ScanStep step) {
        return WireScans.status(connection.call(Rpc.RECORD_SCAN, WireScans.request(mount, directory, step)));
    }

    @Override
    public KeptAttributes.Page kept(String mount, KeptAttributes.Query query) {
        return WireKeptAttributes
                .page(connection.call(Rpc.LIST_KEPT_ATTRIBUTES, WireKeptAttributes.request(mount, query)));
    }
}
