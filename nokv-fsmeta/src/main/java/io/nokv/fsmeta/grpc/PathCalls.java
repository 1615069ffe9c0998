package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.Namespace;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WirePaths;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.proto.fsmeta.v1.DuRequest;
import io.nokv.proto.fsmeta.v1.ListPathRequest;
import io.nokv.proto.fsmeta.v1.ListPathResponse;
import io.nokv.proto.fsmeta.v1.ListSubtreeRequest;
import io.nokv.proto.fsmeta.v1.ReadDirRequest;
import io.nokv.proto.fsmeta.v1.StatRequest;
import io.nokv.proto.fsmeta.v1.StatResponse;
import java.util.function.ObjLongConsumer;

/** The handlers of the reads that take a path. */
record PathCalls(Namespace namespace, ReadCalls reads) {
    void bindTo(Binder binder) {
        binder.bind(Rpc.STAT, this::stat);
        binder.bind(Rpc.LIST_PATH, this::list);
    }

    StatResponse stat(StatRequest request) {
        return WirePaths.stat(namespace.stat(WireRequests.mount(request.getMount()), WirePaths.path(request.getPath()),
                WirePaths.parts(request), request.getVersion()));
    }

    ListPathResponse list(ListPathRequest request) {
        return switch (request.getListingCase()) {
            case READ_DIR -> {
                ReadDirRequest q = request.getReadDir();
                yield list(request, q.getMount(), q.getDirectory(), q.getVersion(), (out, version) -> out.setReadDir(
                        reads.readDir(q.toBuilder().setDirectory(out.getDirectory()).setVersion(version).build())));
            }
            case READ_DIR_PLUS -> {
                ReadDirRequest q = request.getReadDirPlus();
                yield list(request, q.getMount(), q.getDirectory(), q.getVersion(),
                        (out, version) -> out.setReadDirPlus(
                                reads.readDirPlus(
                                        q.toBuilder().setDirectory(out.getDirectory()).setVersion(version).build())));
            }
            case LIST_SUBTREE -> {
                ListSubtreeRequest q = request.getListSubtree();
                yield list(request, q.getMount(), q.getDirectory(), q.getVersion(),
                        (out, version) -> out.setListSubtree(
                                reads.listSubtree(
                                        q.toBuilder().setDirectory(out.getDirectory()).setVersion(version).build())));
            }
            case DU -> {
                DuRequest q = request.getDu();
                yield list(request, q.getMount(), q.getDirectory(), q.getVersion(), (out, version) -> out
                        .setDu(reads.du(q.toBuilder().setDirectory(out.getDirectory()).setVersion(version).build())));
            }
            case LISTING_NOT_SET -> throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "the ListPath request must set its field `listing` to a kind of listing"
                            + " that this server supports");
        };
    }

    /** Resolves the path. {@code listing} receives the response with its directory, and the version at which the path led there. */
    private ListPathResponse list(ListPathRequest request, String mount, long directory, long version,
            ObjLongConsumer<ListPathResponse.Builder> listing) {
        if (directory != 0) {
            throw new NamespaceException(Reason.INVALID_ARGUMENT,
                    "a ListPath request must not also specify the directory inode " + directory
                            + "; pass it as the `start` of the path instead");
        }
        return namespace.readByPath(WireRequests.mount(mount), WirePaths.path(request.getPath()).forListing(), version,
                found -> {
                    ListPathResponse.Builder out = ListPathResponse.newBuilder().setDirectory(found.entry().inode());
                    listing.accept(out, found.version());
                    return out.build();
                });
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
