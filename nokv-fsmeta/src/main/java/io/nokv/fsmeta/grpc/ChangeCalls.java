package io.nokv.fsmeta.grpc;

import io.nokv.fsmeta.api.CallContext;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.MutationResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.forward.ForwardedOperations;
import io.nokv.fsmeta.grpc.wire.Rpc;
import io.nokv.fsmeta.grpc.wire.WireContents;
import io.nokv.fsmeta.grpc.wire.WireLocks;
import io.nokv.fsmeta.grpc.wire.WirePaths;
import io.nokv.fsmeta.grpc.wire.WireRequests;
import io.nokv.fsmeta.grpc.wire.WireValues;
import io.nokv.proto.fsmeta.v1.ApplyRequest;
import io.nokv.proto.fsmeta.v1.CloseRequest;
import io.nokv.proto.fsmeta.v1.CreateRequest;
import io.nokv.proto.fsmeta.v1.LinkRequest;
import io.nokv.proto.fsmeta.v1.MutationResponse;
import io.nokv.proto.fsmeta.v1.OpenRequest;
import io.nokv.proto.fsmeta.v1.RemoveDirRequest;
import io.nokv.proto.fsmeta.v1.RemoveSubtreeRequest;
import io.nokv.proto.fsmeta.v1.RemoveXattrRequest;
import io.nokv.proto.fsmeta.v1.RenameRequest;
import io.nokv.proto.fsmeta.v1.RenewSessionRequest;
import io.nokv.proto.fsmeta.v1.SessionInfo;
import io.nokv.proto.fsmeta.v1.SetAttrRequest;
import io.nokv.proto.fsmeta.v1.SetLockRequest;
import io.nokv.proto.fsmeta.v1.SetLockResponse;
import io.nokv.proto.fsmeta.v1.SetXattrRequest;
import io.nokv.proto.fsmeta.v1.SymlinkRequest;
import io.nokv.proto.fsmeta.v1.TransactRequest;
import io.nokv.proto.fsmeta.v1.TransactResponse;
import io.nokv.proto.fsmeta.v1.UnlinkRequest;
import io.nokv.proto.fsmeta.v1.WriteContentRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The handlers of the calls that servers also forward to each other: changes under a request id, session renewals and lock requests. */
final class ChangeCalls {
    private static final Set<Rpc<?, ?>> TRANSACTIONS = Set.of(Rpc.CREATE, Rpc.SYMLINK, Rpc.SET_ATTR, Rpc.SET_XATTR,
            Rpc.REMOVE_XATTR, Rpc.LINK, Rpc.OPEN, Rpc.CLOSE, Rpc.UNLINK, Rpc.REMOVE_DIR, Rpc.REMOVE_SUBTREE, Rpc.RENAME,
            Rpc.RENAME_SUBTREE, Rpc.TRANSACT, Rpc.APPLY, Rpc.WRITE_CONTENT);

    private final ForwardedOperations namespace;

    ChangeCalls(ForwardedOperations namespace) {
        this.namespace = namespace;
    }

    /** Returns whether the handler only commits one transaction and encodes its result, so that a batch may defer its durability. */
    static boolean isOneTransaction(Rpc<?, ?> rpc) {
        return TRANSACTIONS.contains(rpc);
    }

    void bindTo(Binder binder) {
        binder.bind(Rpc.CREATE, this::create);
        binder.bind(Rpc.SYMLINK, this::symlink);
        binder.bind(Rpc.SET_ATTR, this::setAttr);
        binder.bind(Rpc.SET_XATTR, this::setXattr);
        binder.bind(Rpc.REMOVE_XATTR, this::removeXattr);
        binder.bind(Rpc.LINK, this::link);
        binder.bind(Rpc.OPEN, this::open);
        binder.bind(Rpc.CLOSE, this::close);
        binder.bind(Rpc.UNLINK, this::unlink);
        binder.bind(Rpc.REMOVE_DIR, this::removeDir);
        binder.bind(Rpc.REMOVE_SUBTREE, this::removeSubtree);
        binder.bind(Rpc.RENAME, this::rename);
        binder.bind(Rpc.RENAME_SUBTREE, this::renameSubtree);
        binder.bind(Rpc.TRANSACT, this::transact);
        binder.bind(Rpc.APPLY, this::applyByPath);
        binder.bind(Rpc.WRITE_CONTENT, this::writeContent);
        binder.bind(Rpc.RENEW_SESSION, this::renewSession);
        binder.bind(Rpc.SET_LOCK, this::setLock);
    }

    MutationResponse create(CreateRequest q) {
        return apply(WireRequests.create(q), q.hasRequestId() ? WireRequests.id(q.getRequestId()) : null);
    }

    MutationResponse symlink(SymlinkRequest q) {
        return apply(WireRequests.symlink(q), q.hasRequestId() ? WireRequests.id(q.getRequestId()) : null);
    }

    MutationResponse setAttr(SetAttrRequest q) {
        return apply(WireRequests.setAttr(q), q.hasRequestId() ? WireRequests.id(q.getRequestId()) : null);
    }

    MutationResponse setXattr(SetXattrRequest q) {
        return apply(WireRequests.setXattr(q), q.hasRequestId() ? WireRequests.id(q.getRequestId()) : null);
    }

    MutationResponse writeContent(WriteContentRequest q) {
        return apply(WireContents.write(q), q.hasRequestId() ? WireRequests.id(q.getRequestId()) : null);
    }

    MutationResponse removeXattr(RemoveXattrRequest q) {
        return apply(WireRequests.removeXattr(q), q.hasRequestId() ? WireRequests.id(q.getRequestId()) : null);
    }

    MutationResponse link(LinkRequest q) {
        return apply(WireRequests.link(q), q.hasRequestId() ? WireRequests.id(q.getRequestId()) : null);
    }

    MutationResponse open(OpenRequest q) {
        return apply(WireRequests.open(q), q.hasRequestId() ? WireRequests.id(q.getRequestId()) : null);
    }

    MutationResponse close(CloseRequest q) {
        return apply(WireRequests.close(q), q.hasRequestId() ? WireRequests.id(q.getRequestId()) : null);
    }

    MutationResponse unlink(UnlinkRequest q) {
        return apply(WireRequests.unlink(q), q.hasRequestId() ? WireRequests.id(q.getRequestId()) : null);
    }

    MutationResponse removeDir(RemoveDirRequest q) {
        return apply(WireRequests.removeDir(q), q.hasRequestId() ? WireRequests.id(q.getRequestId()) : null);
    }

    MutationResponse removeSubtree(RemoveSubtreeRequest q) {
        return apply(WireRequests.removeSubtree(q), q.hasRequestId() ? WireRequests.id(q.getRequestId()) : null);
    }

    MutationResponse rename(RenameRequest q) {
        return apply(WireRequests.rename(q), q.hasRequestId() ? WireRequests.id(q.getRequestId()) : null);
    }

    MutationResponse renameSubtree(RenameRequest q) {
        RequestId id = q.hasRequestId() ? WireRequests.id(q.getRequestId()) : null;
        return WireValues.result(namespace.renameSubtree(WireRequests.rename(q), id));
    }

    TransactResponse transact(TransactRequest q) {
        int count = q.getStepsCount();
        if (count > Rpc.MAX_STEPS) {
            throw new NamespaceException(Reason.TOO_LARGE,
                    "a transaction can have at most " + Rpc.MAX_STEPS + " steps, not " + count);
        }
        List<Operation> steps = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            steps.add(WireRequests.operation(q.getSteps(i), i));
        }
        TransactResponse.Builder out = TransactResponse.newBuilder();
        RequestId id = q.hasRequestId() ? WireRequests.id(q.getRequestId()) : null;
        CallContext context = q.getOmitFileEntries()
                ? CallContext.current().omittingFileEntries()
                : CallContext.current();
        for (MutationResult result : context.call(() -> namespace.transact(steps, id))) {
            out.addResults(WireValues.result(result));
        }
        return out.build();
    }

    private MutationResponse apply(Mutation mutation, RequestId id) {
        return WireValues.result(namespace.apply(mutation, id));
    }

    MutationResponse applyByPath(ApplyRequest q) {
        RequestId id = q.hasRequestId() ? WireRequests.id(q.getRequestId()) : null;
        return WireValues.result(namespace.transact(List.of(WirePaths.change(q, 0)), id).getFirst());
    }

    SessionInfo renewSession(RenewSessionRequest q) {
        return WireValues.session(namespace.renewSession(WireRequests.mount(q.getMount()), q.getSession()));
    }

    SetLockResponse setLock(SetLockRequest q) {
        return WireLocks.result(
                namespace.setLock(WireRequests.mount(q.getMount()), WireLocks.lock(q.getLock()), q.getWaitMs()));
    }
}
