package io.nokv.fsmeta.grpc.wire;

import com.google.protobuf.ByteString;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Creator;
import io.nokv.fsmeta.api.FileName;
import io.nokv.fsmeta.api.FileType;
import io.nokv.fsmeta.api.FinishChanges;
import io.nokv.fsmeta.api.MayFail;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.Mutation.RenameMode;
import io.nokv.fsmeta.api.Mutation.SetAttrOption;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.NewInode;
import io.nokv.fsmeta.api.Operation;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.XattrName;
import io.nokv.proto.fsmeta.v1.CloseRequest;
import io.nokv.proto.fsmeta.v1.CreateRequest;
import io.nokv.proto.fsmeta.v1.GetAttrRequest;
import io.nokv.proto.fsmeta.v1.InodeTimes;
import io.nokv.proto.fsmeta.v1.LinkRequest;
import io.nokv.proto.fsmeta.v1.LookupRequest;
import io.nokv.proto.fsmeta.v1.NewInodeSpec;
import io.nokv.proto.fsmeta.v1.OmittedValues;
import io.nokv.proto.fsmeta.v1.OpenRequest;
import io.nokv.proto.fsmeta.v1.RemoveDirRequest;
import io.nokv.proto.fsmeta.v1.RemoveSubtreeRequest;
import io.nokv.proto.fsmeta.v1.RemoveXattrRequest;
import io.nokv.proto.fsmeta.v1.RenameRequest;
import io.nokv.proto.fsmeta.v1.SetAttrRequest;
import io.nokv.proto.fsmeta.v1.SetXattrRequest;
import io.nokv.proto.fsmeta.v1.SymlinkRequest;
import io.nokv.proto.fsmeta.v1.TransactStep;
import io.nokv.proto.fsmeta.v1.UnlinkRequest;
import io.nokv.proto.fsmeta.v1.XattrMode;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Function;

/** Changes and steps as messages, and back. A message that is no request of ours is refused by name. */
public final class WireRequests {
    private WireRequests() {}

    // ---- request ids ------------------------------------------------------------------------------------------

    public static io.nokv.proto.fsmeta.v1.RequestId id(RequestId id) {
        return io.nokv.proto.fsmeta.v1.RequestId.newBuilder().setHigh(id.high()).setLow(id.low()).build();
    }

    public static RequestId id(io.nokv.proto.fsmeta.v1.RequestId id) {
        return new RequestId(id.getHigh(), id.getLow());
    }

    // ---- to messages; a null id leaves the field absent -------------------------------------------------------

    public static CreateRequest create(Mutation.Create m, RequestId id) {
        CreateRequest.Builder out = CreateRequest.newBuilder().setMount(m.mount()).setParent(m.parent())
                .setName(WireValues.name(m.name())).setInode(spec(m.inode()));
        if (id != null) {
            out.setRequestId(id(id));
        }
        return out.build();
    }

    public static SetAttrRequest setAttr(Mutation.SetAttr m, RequestId id) {
        SetAttrRequest.Builder out = SetAttrRequest.newBuilder().setMount(m.mount()).setInode(m.inode());
        if (m.mode() != null) {
            out.setMode(m.mode());
        }
        if (m.uid() != null) {
            out.setUid(m.uid());
        }
        if (m.gid() != null) {
            out.setGid(m.gid());
        }
        if (m.size() != null) {
            out.setSize(m.size());
        }
        if (m.atimeNs() != null) {
            out.setAtimeNs(m.atimeNs());
        }
        if (m.mtimeNs() != null) {
            out.setMtimeNs(m.mtimeNs());
        }
        if (m.ctimeNs() != null) {
            out.setCtimeNs(m.ctimeNs());
        }
        if (m.facts() != null) {
            out.setFacts(WireValues.facts(m.facts()));
        }
        // An earlier release ignores the field refresh, but rejects size_at_least without a size.
        out.setRefresh(m.has(SetAttrOption.REFRESH))
                .setSizeAtLeast(m.has(SetAttrOption.SIZE_AT_LEAST) || m.has(SetAttrOption.REFRESH))
                .setAtimeNow(m.has(SetAttrOption.ATIME_NOW))
                .setMtimeNow(m.has(SetAttrOption.MTIME_NOW));
        if (id != null) {
            out.setRequestId(id(id));
        }
        return out.build();
    }

    public static SetXattrRequest setXattr(Mutation.SetXattr m, RequestId id) {
        XattrMode mode = switch (m.mode()) {
            case ANY -> XattrMode.XATTR_MODE_UNSPECIFIED;
            case CREATE -> XattrMode.XATTR_MODE_CREATE;
            case REPLACE -> XattrMode.XATTR_MODE_REPLACE;
        };
        SetXattrRequest.Builder out = SetXattrRequest.newBuilder().setMount(m.mount()).setInode(m.inode())
                .setName(WireValues.wrap(m.name().bytes())).setValue(WireValues.wrap(m.value())).setMode(mode);
        if (id != null) {
            out.setRequestId(id(id));
        }
        return out.build();
    }

    public static RemoveXattrRequest removeXattr(Mutation.RemoveXattr m, RequestId id) {
        RemoveXattrRequest.Builder out = RemoveXattrRequest.newBuilder().setMount(m.mount()).setInode(m.inode())
                .setName(WireValues.wrap(m.name().bytes()));
        if (id != null) {
            out.setRequestId(id(id));
        }
        return out.build();
    }

    public static LinkRequest link(Mutation.Link m, RequestId id) {
        LinkRequest.Builder out = LinkRequest.newBuilder().setMount(m.mount()).setInode(m.inode()).setParent(m.parent())
                .setName(WireValues.name(m.name()));
        if (id != null) {
            out.setRequestId(id(id));
        }
        return out.build();
    }

    public static OpenRequest open(Mutation.Open m, RequestId id) {
        OpenRequest.Builder out = OpenRequest.newBuilder().setMount(m.mount()).setInode(m.inode())
                .setSession(m.session());
        if (id != null) {
            out.setRequestId(id(id));
        }
        return out.build();
    }

    public static CloseRequest close(Mutation.Close m, RequestId id) {
        CloseRequest.Builder out = CloseRequest.newBuilder().setMount(m.mount()).setInode(m.inode())
                .setSession(m.session());
        if (id != null) {
            out.setRequestId(id(id));
        }
        return out.build();
    }

    public static UnlinkRequest unlink(Mutation.Unlink m, RequestId id) {
        UnlinkRequest.Builder out = UnlinkRequest.newBuilder().setMount(m.mount()).setParent(m.parent())
                .setName(WireValues.name(m.name()));
        if (id != null) {
            out.setRequestId(id(id));
        }
        return out.build();
    }

    public static RemoveDirRequest removeDir(Mutation.RemoveDir m, RequestId id) {
        RemoveDirRequest.Builder out = RemoveDirRequest.newBuilder().setMount(m.mount()).setParent(m.parent())
                .setName(WireValues.name(m.name()));
        if (id != null) {
            out.setRequestId(id(id));
        }
        return out.build();
    }

    public static RemoveSubtreeRequest removeSubtree(Mutation.RemoveSubtree m, RequestId id) {
        RemoveSubtreeRequest.Builder out = RemoveSubtreeRequest.newBuilder().setMount(m.mount()).setParent(m.parent())
                .setName(WireValues.name(m.name()));
        if (id != null) {
            out.setRequestId(id(id));
        }
        return out.build();
    }

    public static RenameRequest rename(Mutation.Rename m, RequestId id) {
        io.nokv.proto.fsmeta.v1.RenameMode mode = switch (m.mode()) {
            case REPLACE -> io.nokv.proto.fsmeta.v1.RenameMode.RENAME_MODE_REPLACE;
            case NO_REPLACE -> io.nokv.proto.fsmeta.v1.RenameMode.RENAME_MODE_NO_REPLACE;
            case EXCHANGE -> io.nokv.proto.fsmeta.v1.RenameMode.RENAME_MODE_EXCHANGE;
        };
        RenameRequest.Builder out = RenameRequest.newBuilder().setMount(m.mount()).setFromParent(m.fromParent())
                .setFromName(WireValues.name(m.fromName())).setToParent(m.toParent())
                .setToName(WireValues.name(m.toName())).setMode(mode);
        if (!m.toMount().equals(m.mount())) {
            out.setToMount(m.toMount());
        }
        if (id != null) {
            out.setRequestId(id(id));
        }
        return out.build();
    }

    public static TransactStep step(Operation operation) {
        TransactStep.Builder out = TransactStep.newBuilder();
        if (operation instanceof Mutation.Create m) {
            return out.setCreate(create(m, null)).build();
        } else if (operation instanceof Mutation.SetAttr m) {
            return out.setSetAttr(setAttr(m, null)).build();
        } else if (operation instanceof Mutation.Link m) {
            return out.setLink(link(m, null)).build();
        } else if (operation instanceof Mutation.Open m) {
            return out.setOpen(open(m, null)).build();
        } else if (operation instanceof Mutation.Close m) {
            return out.setClose(close(m, null)).build();
        } else if (operation instanceof Mutation.Unlink m) {
            return out.setUnlink(unlink(m, null)).build();
        } else if (operation instanceof Mutation.RemoveDir m) {
            return out.setRemoveDir(removeDir(m, null)).build();
        } else if (operation instanceof Mutation.RemoveSubtree m) {
            return out.setRemoveSubtree(removeSubtree(m, null)).build();
        } else if (operation instanceof Mutation.Rename m) {
            return out.setRename(rename(m, null)).build();
        } else if (operation instanceof Mutation.WriteContent m) {
            return out.setWriteContent(WireContents.write(m, null)).build();
        } else if (operation instanceof Mutation.SetXattr m) {
            return out.setSetXattr(setXattr(m, null)).build();
        } else if (operation instanceof Mutation.RemoveXattr m) {
            return out.setRemoveXattr(removeXattr(m, null)).build();
        } else if (operation instanceof Change c) {
            return out.setApply(WirePaths.apply(c, null)).setMayFail(c.mayFail()).build();
        } else if (operation instanceof Query.LookupPath q) {
            return out.setStat(WirePaths.stat(q.mount(), q.path(), Set.of(), 0)).build();
        } else if (operation instanceof FinishChanges finish) {
            return out.setFinishChanges(WireJournals.finish(finish)).build();
        } else if (operation instanceof Query.Require q) {
            return out.setRequire(WirePaths.require(q)).build();
        } else if (operation instanceof MayFail m) {
            return step(m.mutation()).toBuilder().setMayFail(true).build();
        } else if (operation instanceof Query.Lookup q) {
            return out.setLookup(LookupRequest.newBuilder().setMount(q.mount()).setParent(q.parent())
                    .setName(WireValues.name(q.name()))).build();
        } else if (operation instanceof Query.GetAttr q) {
            return out.setGetAttr(GetAttrRequest.newBuilder().setMount(q.mount()).setInode(q.inode()))
                    .build();
        }
        throw new IllegalArgumentException("unknown operation: " + operation.getClass().getName());
    }

    static NewInodeSpec spec(NewInode n) {
        NewInodeSpec.Builder out = NewInodeSpec.newBuilder().setType(WireValues.type(n.type())).setMode(n.mode())
                .setUid(n.uid()).setGid(n.gid()).setSize(n.size()).setRdev(n.rdev())
                .setInheritGroup(n.inheritsGroup()).setRestoredInode(n.number());
        if (!n.creator().equals(Creator.CALLER)) {
            out.setCreator(WireValues.creator(n.creator()));
        }
        if (!n.omitted().isEmpty()) {
            out.setOmitted(OmittedValues.newBuilder().setUid(n.omitted().uid()).setGid(n.omitted().gid())
                    .setMaskedMode(n.omitted().maskedMode()));
        }
        if (n.times() != null) {
            out.setTimes(InodeTimes.newBuilder().setAtimeNs(n.times().atimeNs()).setMtimeNs(n.times().mtimeNs())
                    .setCtimeNs(n.times().ctimeNs()));
        }
        if (n.target() != null) {
            out.setTarget(WireValues.wrap(n.target()));
        }
        if (!n.facts().isEmpty()) {
            out.setFacts(WireValues.facts(n.facts()));
        }
        return out.build();
    }

    // ---- from messages ----------------------------------------------------------------------------------------

    public static Mutation.Create create(CreateRequest q) {
        return new Mutation.Create(mount(q.getMount()), q.getParent(), name(q.getName()), newInode(q.getInode()));
    }

    public static Mutation.Create symlink(SymlinkRequest q) {
        return new Mutation.Create(mount(q.getMount()), q.getParent(), name(q.getName()), newInode(q));
    }

    static NewInode newInode(SymlinkRequest q) {
        byte[] target = q.getTarget().toByteArray();
        return new NewInode(FileType.SYMLINK, 0777, q.getUid(), q.getGid(), target.length, 0,
                q.hasTimes() ? times(q.getTimes()) : null, target, q.getInheritGroup())
                .omitting(omitted(q.getOmitted()));
    }

    public static Mutation.SetAttr setAttr(SetAttrRequest q) {
        Set<SetAttrOption> options = EnumSet.noneOf(SetAttrOption.class);
        if (q.getRefresh()) {
            options.add(SetAttrOption.REFRESH);
        } else if (q.getSizeAtLeast()) {
            options.add(SetAttrOption.SIZE_AT_LEAST);
        }
        if (q.getAtimeNow()) {
            options.add(SetAttrOption.ATIME_NOW);
        }
        if (q.getMtimeNow()) {
            options.add(SetAttrOption.MTIME_NOW);
        }
        return new Mutation.SetAttr(mount(q.getMount()), q.getInode(), q.hasMode() ? q.getMode() : null,
                q.hasUid() ? q.getUid() : null, q.hasGid() ? q.getGid() : null, q.hasSize() ? q.getSize() : null,
                q.hasAtimeNs() ? q.getAtimeNs() : null, q.hasMtimeNs() ? q.getMtimeNs() : null,
                q.hasCtimeNs() ? q.getCtimeNs() : null, options,
                q.hasFacts() ? WireValues.facts(q.getFacts()) : null);
    }

    public static Mutation.SetXattr setXattr(SetXattrRequest q) {
        Mutation.XattrMode mode = switch (q.getMode()) {
            case XATTR_MODE_UNSPECIFIED -> Mutation.XattrMode.ANY;
            case XATTR_MODE_CREATE -> Mutation.XattrMode.CREATE;
            case XATTR_MODE_REPLACE -> Mutation.XattrMode.REPLACE;
            case UNRECOGNIZED -> throw invalid("unknown SetXattr mode " + q.getModeValue());
        };
        return new Mutation.SetXattr(mount(q.getMount()), q.getInode(), xattrName(q.getName()),
                q.getValue().toByteArray(), mode);
    }

    public static Mutation.RemoveXattr removeXattr(RemoveXattrRequest q) {
        return new Mutation.RemoveXattr(mount(q.getMount()), q.getInode(), xattrName(q.getName()));
    }

    public static XattrName xattrName(ByteString bytes) {
        return XattrName.of(bytes.toByteArray());
    }

    public static Mutation.Link link(LinkRequest q) {
        return new Mutation.Link(mount(q.getMount()), q.getInode(), q.getParent(), name(q.getName()));
    }

    public static Mutation.Open open(OpenRequest q) {
        return new Mutation.Open(mount(q.getMount()), q.getInode(), q.getSession());
    }

    public static Mutation.Close close(CloseRequest q) {
        return new Mutation.Close(mount(q.getMount()), q.getInode(), q.getSession());
    }

    public static Mutation.Unlink unlink(UnlinkRequest q) {
        return new Mutation.Unlink(mount(q.getMount()), q.getParent(), name(q.getName()));
    }

    public static Mutation.RemoveDir removeDir(RemoveDirRequest q) {
        return new Mutation.RemoveDir(mount(q.getMount()), q.getParent(), name(q.getName()));
    }

    public static Mutation.RemoveSubtree removeSubtree(RemoveSubtreeRequest q) {
        return new Mutation.RemoveSubtree(mount(q.getMount()), q.getParent(), name(q.getName()));
    }

    public static Mutation.Rename rename(RenameRequest q) {
        return rename(q, WireRequests::name);
    }

    static Mutation.Rename rename(RenameRequest q, Function<ByteString, FileName> names) {
        RenameMode mode = switch (q.getMode()) {
            case RENAME_MODE_REPLACE -> RenameMode.REPLACE;
            case RENAME_MODE_NO_REPLACE -> RenameMode.NO_REPLACE;
            case RENAME_MODE_EXCHANGE -> RenameMode.EXCHANGE;
            case RENAME_MODE_UNSPECIFIED ->
                throw invalid("the rename mode is required; set the field `mode` of the request");
            case UNRECOGNIZED -> throw invalid("rename mode " + q.getModeValue() + " is unknown");
        };
        String mount = mount(q.getMount());
        return new Mutation.Rename(mount, q.getFromParent(), names.apply(q.getFromName()),
                q.getToMount().isEmpty() ? mount : q.getToMount(), q.getToParent(), names.apply(q.getToName()), mode);
    }

    /** @param index of the step, for messages */
    public static Operation operation(TransactStep step, int index) {
        Operation operation = ofStep(step, index);
        if (!step.getMayFail()) {
            return operation;
        }
        if (operation instanceof Change change) {
            return change.allowingFailure();
        }
        if (operation instanceof Mutation mutation) {
            return new MayFail(mutation);
        }
        if (operation instanceof FinishChanges) {
            throw invalid("step " + index + " finishes changes, and cannot be marked as allowed to fail");
        }
        throw invalid("step " + index + " is a read; only a change can be marked as allowed to fail");
    }

    static Operation ofStep(TransactStep step, int index) {
        return switch (step.getStepCase()) {
            case CREATE -> create(checkNoId(step.getCreate(), step.getCreate().hasRequestId(), index));
            case SET_ATTR -> setAttr(checkNoId(step.getSetAttr(), step.getSetAttr().hasRequestId(), index));
            case LINK -> link(checkNoId(step.getLink(), step.getLink().hasRequestId(), index));
            case OPEN -> open(checkNoId(step.getOpen(), step.getOpen().hasRequestId(), index));
            case CLOSE -> close(checkNoId(step.getClose(), step.getClose().hasRequestId(), index));
            case UNLINK -> unlink(checkNoId(step.getUnlink(), step.getUnlink().hasRequestId(), index));
            case REMOVE_DIR -> removeDir(checkNoId(step.getRemoveDir(), step.getRemoveDir().hasRequestId(), index));
            case REMOVE_SUBTREE ->
                removeSubtree(checkNoId(step.getRemoveSubtree(), step.getRemoveSubtree().hasRequestId(), index));
            case RENAME -> rename(checkNoId(step.getRename(), step.getRename().hasRequestId(), index));
            case SYMLINK -> symlink(checkNoId(step.getSymlink(), step.getSymlink().hasRequestId(), index));
            case WRITE_CONTENT ->
                WireContents.write(checkNoId(step.getWriteContent(), step.getWriteContent().hasRequestId(), index));
            case SET_XATTR -> setXattr(checkNoId(step.getSetXattr(), step.getSetXattr().hasRequestId(), index));
            case REMOVE_XATTR ->
                removeXattr(checkNoId(step.getRemoveXattr(), step.getRemoveXattr().hasRequestId(), index));
            case LOOKUP -> {
                LookupRequest q = step.getLookup();
                checkNoVersion(q.getVersion(), index);
                yield new Query.Lookup(mount(q.getMount()), q.getParent(), name(q.getName()));
            }
            case GET_ATTR -> {
                GetAttrRequest q = step.getGetAttr();
                checkNoVersion(q.getVersion(), index);
                yield new Query.GetAttr(mount(q.getMount()), q.getInode());
            }
            case APPLY -> WirePaths.change(checkNoId(step.getApply(), step.getApply().hasRequestId(), index), index);
            case REQUIRE -> WirePaths.require(step.getRequire());
            case FINISH_CHANGES -> WireJournals.finish(step.getFinishChanges());
            case STAT -> {
                checkNoVersion(step.getStat().getVersion(), index);
                yield WirePaths.lookup(step.getStat(), index);
            }
            case STEP_NOT_SET -> throw invalid("step " + index + " is empty or of a kind unknown to this server");
        };
    }

    /** INVALID_NAME for an empty one too. */
    public static FileName name(ByteString bytes) {
        return FileName.of(bytes.toByteArray());
    }

    /** INVALID_ARGUMENT when absent: every request of a mount names it. */
    public static String mount(String mount) {
        if (mount.isEmpty()) {
            throw invalid("the request must specify a mount");
        }
        return mount;
    }

    static NewInode newInode(NewInodeSpec n) {
        FileType type = FileType.ofCode(n.getTypeValue());
        if (type == null) {
            throw invalid(n.getTypeValue() == 0
                    ? "a create request must specify the inode type"
                    : "inode type " + n.getTypeValue() + " is unknown");
        }
        return new NewInode(type, n.getMode(), n.getUid(), n.getGid(), n.getSize(), n.getRdev(),
                n.hasTimes() ? times(n.getTimes()) : null, n.hasTarget() ? n.getTarget().toByteArray() : null,
                n.getInheritGroup(), n.hasFacts() ? WireValues.facts(n.getFacts()) : SourceFacts.NONE,
                n.getRestoredInode(), n.hasOmitted() ? omitted(n.getOmitted()) : NewInode.Omitted.NONE,
                n.hasCreator()
                        ? new Creator(n.getCreator().getUserId(), n.getCreator().getName(), n.getCreator().getShared())
                        : Creator.CALLER);
    }

    private static NewInode.Omitted omitted(OmittedValues values) {
        return new NewInode.Omitted(values.getUid(), values.getGid(), values.getMaskedMode());
    }

    private static NewInode.Times times(InodeTimes t) {
        return new NewInode.Times(t.getAtimeNs(), t.getMtimeNs(), t.getCtimeNs());
    }

    static <T> T checkNoId(T request, boolean hasId, int index) {
        if (hasId) {
            throw invalid("step " + index + " must not have a request id; set the id on the transaction");
        }
        return request;
    }

    private static void checkNoVersion(long version, int index) {
        if (version != 0) {
            throw invalid("step " + index
                    + " must not specify a version; all steps read at the version of their transaction");
        }
    }

    private static NamespaceException invalid(String message) {
        return new NamespaceException(Reason.INVALID_ARGUMENT, message);
    }
}
