package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.Stat;
import io.nokv.fsmeta.grpc.wire.WirePaths;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.ApplyRequest;
import io.nokv.proto.fsmeta.v1.DuRequest;
import io.nokv.proto.fsmeta.v1.ListPathRequest;
import io.nokv.proto.fsmeta.v1.ListPathResponse;
import io.nokv.proto.fsmeta.v1.ListSubtreeRequest;
import io.nokv.proto.fsmeta.v1.MutationResponse;
import io.nokv.proto.fsmeta.v1.ReadDirRequest;
import io.nokv.proto.fsmeta.v1.StatRequest;
import io.nokv.proto.fsmeta.v1.StatResponse;

/** The handlers of the calls that take a path. */
record PathCalls(Namespace namespace, ReadCalls reads) {
    MutationResponse apply(ApplyRequest request) {
        return WireValues.result(namespace.apply(WirePaths.change(request, 0),
                request.hasRequestId() ? WireRequests.id(request.getRequestId()) : null));
    }

    StatResponse stat(StatRequest request) {
        return WirePaths.stat(namespace.stat(WireRequests.mount(request.getMount()), WirePaths.path(request.getPath()),
                WirePaths.parts(request), request.getVersion()));
    }

    ListPathResponse list(ListPathRequest request) {
        ListPathResponse.Builder out = ListPathResponse.newBuilder();
        return (switch (request.getListingCase()) {
            case READ_DIR -> out.setReadDir(reads.readDir(resolved(request, request.getReadDir(), out)));
            case READ_DIR_PLUS ->
                out.setReadDirPlus(reads.readDirPlus(resolved(request, request.getReadDirPlus(), out)));
            case LIST_SUBTREE -> {
                ListSubtreeRequest q = request.getListSubtree();
                long version = resolve(request, q.getMount(), q.getDirectory(), q.getVersion(), out);
                yield out.setListSubtree(
                        reads.listSubtree(q.toBuilder().setDirectory(out.getDirectory()).setVersion(version).build()));
            }
            case DU -> {
                DuRequest q = request.getDu();
                long version = resolve(request, q.getMount(), q.getDirectory(), q.getVersion(), out);
                yield out.setDu(reads.du(q.toBuilder().setDirectory(out.getDirectory()).setVersion(version).build()));
            }
            case LISTING_NOT_SET -> throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the listing is missing or of a kind unknown to this server");
        }).build();
    }

    private ReadDirRequest resolved(ListPathRequest request, ReadDirRequest q, ListPathResponse.Builder out) {
        long version = resolve(request, q.getMount(), q.getDirectory(), q.getVersion(), out);
        return q.toBuilder().setDirectory(out.getDirectory()).setVersion(version).build();
    }

    /** Sets the directory of the response, and returns the version at which the path led to it. */
    private long resolve(ListPathRequest request, String mount, long directory, long version,
            ListPathResponse.Builder out) {
        if (directory != 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a listing by path must not name directory " + directory + "; use the start of the path");
        }
        Stat found = namespace.stat(WireRequests.mount(mount), WirePaths.path(request.getPath()).forListing(), version);
        out.setDirectory(found.entry().inode());
        return found.version();
    }

    /** Returns the request inside {@code request}, which determines its cost. */
    static Object listing(ListPathRequest request) {
        return switch (request.getListingCase()) {
            case READ_DIR -> request.getReadDir();
            case READ_DIR_PLUS -> request.getReadDirPlus();
            case LIST_SUBTREE -> request.getListSubtree();
            case DU -> request.getDu();
            case LISTING_NOT_SET -> request.getPath();
        };
    }
}
