package io.nokv.fsmeta.grpc.wire;

import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.LockResult;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Reason;
import io.nokv.proto.fsmeta.v1.LockInfo;
import io.nokv.proto.fsmeta.v1.SetLockResponse;

/** Locks as messages, and back. */
public final class WireLocks {
    private WireLocks() {}

    public static LockInfo lock(FileLock lock) {
        LockInfo.Type type = switch (lock.type()) {
            case READ -> LockInfo.Type.TYPE_READ;
            case WRITE -> LockInfo.Type.TYPE_WRITE;
            case NONE -> LockInfo.Type.TYPE_NONE;
        };
        return LockInfo.newBuilder().setInode(lock.inode()).setSession(lock.session()).setOwner(lock.owner())
                .setKind(lock.kind() == FileLock.Kind.POSIX ? LockInfo.Kind.KIND_POSIX : LockInfo.Kind.KIND_FLOCK)
                .setType(type).setStart(lock.start()).setEnd(lock.end()).setToken(lock.token()).build();
    }

    public static FileLock lock(LockInfo lock) {
        FileLock.Kind kind = switch (lock.getKind()) {
            case KIND_POSIX -> FileLock.Kind.POSIX;
            case KIND_FLOCK -> FileLock.Kind.FLOCK;
            case KIND_UNSPECIFIED, UNRECOGNIZED -> throw unknown("kind", lock.getKindValue());
        };
        FileLock.Type type = switch (lock.getType()) {
            case TYPE_READ -> FileLock.Type.READ;
            case TYPE_WRITE -> FileLock.Type.WRITE;
            case TYPE_NONE -> FileLock.Type.NONE;
            case TYPE_UNSPECIFIED, UNRECOGNIZED -> throw unknown("type", lock.getTypeValue());
        };
        return new FileLock(lock.getInode(), lock.getSession(), lock.getOwner(), kind, type, lock.getStart(),
                lock.getEnd(), lock.getToken());
    }

    public static SetLockResponse result(LockResult result) {
        SetLockResponse.Outcome outcome = switch (result.outcome()) {
            case GRANTED -> SetLockResponse.Outcome.OUTCOME_GRANTED;
            case HELD -> SetLockResponse.Outcome.OUTCOME_HELD;
            case DEADLOCK -> SetLockResponse.Outcome.OUTCOME_DEADLOCK;
        };
        return SetLockResponse.newBuilder().setOutcome(outcome).setLock(lock(result.lock())).build();
    }

    public static LockResult result(SetLockResponse result) {
        LockResult.Outcome outcome = switch (result.getOutcome()) {
            case OUTCOME_GRANTED -> LockResult.Outcome.GRANTED;
            case OUTCOME_HELD -> LockResult.Outcome.HELD;
            case OUTCOME_DEADLOCK -> LockResult.Outcome.DEADLOCK;
            case OUTCOME_UNSPECIFIED, UNRECOGNIZED -> throw new NamespaceException(Reason.UNSUPPORTED,
                    "this client does not support lock outcome " + result.getOutcomeValue() + "; upgrade the client");
        };
        return new LockResult(outcome, lock(result.getLock()));
    }

    private static NamespaceException unknown(String what, int value) {
        return new NamespaceException(Reason.INVALID_ARGUMENT, "invalid lock " + what + " " + value);
    }
}
