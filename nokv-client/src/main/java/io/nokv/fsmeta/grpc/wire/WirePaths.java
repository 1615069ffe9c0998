package io.nokv.fsmeta.grpc.wire;

import com.google.protobuf.Message;
import io.nokv.fsmeta.api.Change;
import io.nokv.fsmeta.api.Condition;
import io.nokv.fsmeta.api.ContentPage;
import io.nokv.fsmeta.api.EntryPath;
import io.nokv.fsmeta.api.Mutation;
import io.nokv.fsmeta.api.NamespaceException;
import io.nokv.fsmeta.api.Query;
import io.nokv.fsmeta.api.Reason;
import io.nokv.fsmeta.api.RequestId;
import io.nokv.fsmeta.api.Stat;
import io.nokv.proto.fsmeta.v1.ApplyRequest;
import io.nokv.proto.fsmeta.v1.CreateRequest;
import io.nokv.proto.fsmeta.v1.EntryCondition;
import io.nokv.proto.fsmeta.v1.LinkRequest;
import io.nokv.proto.fsmeta.v1.PathSpec;
import io.nokv.proto.fsmeta.v1.RemoveDirRequest;
import io.nokv.proto.fsmeta.v1.RemoveSubtreeRequest;
import io.nokv.proto.fsmeta.v1.RequireRequest;
import io.nokv.proto.fsmeta.v1.StatRequest;
import io.nokv.proto.fsmeta.v1.StatResponse;
import io.nokv.proto.fsmeta.v1.SymlinkRequest;
import io.nokv.proto.fsmeta.v1.TransactStep;
import io.nokv.proto.fsmeta.v1.UnlinkRequest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The conversions between paths, conditions and their messages. */
public final class WirePaths {
    private WirePaths() {}

    public static PathSpec path(EntryPath path) {
        return PathSpec.newBuilder().setPath(WireValues.wrap(path.bytes())).setStart(path.start())
                .setSymlinks(switch (path.symlinks()) {
                    case PARENTS -> PathSpec.Symlinks.SYMLINKS_UNSPECIFIED;
                    case ALL -> PathSpec.Symlinks.SYMLINKS_ALL;
                    case NONE -> PathSpec.Symlinks.SYMLINKS_NONE;
                }).build();
    }

    public static EntryPath path(PathSpec path) {
        return new EntryPath(path.getStart(), path.getPath().toByteArray(), switch (path.getSymlinks()) {
            case SYMLINKS_UNSPECIFIED -> EntryPath.Symlinks.PARENTS;
            case SYMLINKS_ALL -> EntryPath.Symlinks.ALL;
            case SYMLINKS_NONE -> EntryPath.Symlinks.NONE;
            case UNRECOGNIZED ->
                throw invalid("unknown value " + path.getSymlinksValue() + " in the field `symlinks` of a path");
        });
    }

    private static EntryCondition condition(Condition condition) {
        EntryCondition.Builder out = switch (condition.kind()) {
            case ABSENT -> EntryCondition.newBuilder().setExists(false);
            case EXISTS -> EntryCondition.newBuilder().setExists(true);
            case INODE -> EntryCondition.newBuilder().setInode(condition.value());
            case VERSION -> EntryCondition.newBuilder().setVersion(condition.value());
        };
        if (condition.path() != null) {
            out.setPath(path(condition.path()));
        } else if (condition.isOfDestination()) {
            out.setDestination(true);
        }
        return out.build();
    }

    private static Condition condition(EntryCondition message) {
        rejectUnknownFields(message);
        Condition condition = switch (message.getRequirementCase()) {
            case EXISTS -> message.getExists() ? Condition.exists() : Condition.absent();
            case INODE -> Condition.inode(message.getInode());
            case VERSION -> Condition.version(message.getVersion());
            case REQUIREMENT_NOT_SET ->
                throw invalid("a condition must set one of the fields `exists`, `inode` or `version`");
        };
        if (message.hasDestination() && !message.getDestination()) {
            throw invalid("the field `destination` of a condition must be true or unset");
        }
        return switch (message.getEntryCase()) {
            case PATH -> condition.of(path(message.getPath()));
            case DESTINATION -> condition.ofDestination();
            case ENTRY_NOT_SET -> condition;
        };
    }

    /** A field of a later release may restrict the change, so it must not be ignored. */
    private static void rejectUnknownFields(Message message) {
        if (!message.getUnknownFields().isEmpty()) {
            throw invalid("this server does not know the fields " + message.getUnknownFields().asMap().keySet()
                    + " of " + message.getDescriptorForType().getName()
                    + "; upgrade it to a release that supports them");
        }
    }

    public static ApplyRequest apply(Change change, @Nullable RequestId id) {
        ApplyRequest.Builder out = ApplyRequest.newBuilder().setChange(WireRequests.step(change.mutation()));
        if (id != null) {
            out.setRequestId(WireRequests.id(id));
        }
        if (change.path() != null) {
            out.setPath(path(change.path()));
        }
        if (change.toPath() != null) {
            out.setToPath(path(change.toPath()));
        }
        if (change.parents() != null) {
            out.setParents(WireRequests.spec(change.parents()));
        }
        change.conditions().forEach(condition -> out.addConditions(condition(condition)));
        return out.setReplace(change.replaces()).build();
    }

    /** Decodes a change. Error messages call it step {@code index}. */
    public static Change change(ApplyRequest request, int index) {
        rejectUnknownFields(request);
        List<Condition> conditions = new ArrayList<>(request.getConditionsCount());
        request.getConditionsList().forEach(condition -> conditions.add(condition(condition)));
        return new Change(mutation(request.getChange(), index), request.hasPath() ? path(request.getPath()) : null,
                request.hasToPath() ? path(request.getToPath()) : null,
                request.hasParents() ? WireRequests.newInode(request.getParents()) : null, conditions, false,
                request.getReplace());
    }

    /** Decodes a mutation whose names may be unset. */
    private static Mutation mutation(TransactStep step, int index) {
        if (step.getMayFail()) {
            throw invalid("step " + index + ": set may_fail on the step of the transaction, not inside apply");
        }
        return switch (step.getStepCase()) {
            case CREATE -> {
                CreateRequest q = WireRequests.checkNoId(step.getCreate(), step.getCreate().hasRequestId(), index);
                yield new Mutation.Create(WireRequests.mount(q.getMount()), q.getParent(),
                        WireValues.nameOrNull(q.getName()), WireRequests.newInode(q.getInode()));
            }
            case SYMLINK -> {
                SymlinkRequest q = WireRequests.checkNoId(step.getSymlink(), step.getSymlink().hasRequestId(), index);
                yield new Mutation.Create(WireRequests.mount(q.getMount()), q.getParent(),
                        WireValues.nameOrNull(q.getName()), WireRequests.newInode(q));
            }
            case LINK -> {
                LinkRequest q = WireRequests.checkNoId(step.getLink(), step.getLink().hasRequestId(), index);
                yield new Mutation.Link(WireRequests.mount(q.getMount()), q.getInode(), q.getParent(),
                        WireValues.nameOrNull(q.getName()));
            }
            case UNLINK -> {
                UnlinkRequest q = WireRequests.checkNoId(step.getUnlink(), step.getUnlink().hasRequestId(), index);
                yield new Mutation.Unlink(WireRequests.mount(q.getMount()), q.getParent(),
                        WireValues.nameOrNull(q.getName()));
            }
            case REMOVE_DIR -> {
                RemoveDirRequest q = WireRequests.checkNoId(step.getRemoveDir(), step.getRemoveDir().hasRequestId(),
                        index);
                yield new Mutation.RemoveDir(WireRequests.mount(q.getMount()), q.getParent(),
                        WireValues.nameOrNull(q.getName()));
            }
            case REMOVE_SUBTREE -> {
                RemoveSubtreeRequest q = WireRequests.checkNoId(step.getRemoveSubtree(),
                        step.getRemoveSubtree().hasRequestId(), index);
                yield new Mutation.RemoveSubtree(WireRequests.mount(q.getMount()), q.getParent(),
                        WireValues.nameOrNull(q.getName()));
            }
            case RENAME -> WireRequests.rename(
                    WireRequests.checkNoId(step.getRename(), step.getRename().hasRequestId(), index),
                    WireValues::nameOrNull);
            default -> {
                if (!step.hasApply() && WireRequests.ofStep(step, index) instanceof Mutation mutation) {
                    yield mutation;
                }
                throw invalid("step " + index + ": the field `apply` must contain a change operation, not "
                        + step.getStepCase());
            }
        };
    }

    static RequireRequest require(Query.Require query) {
        return RequireRequest.newBuilder().setMount(query.mount()).setCondition(condition(query.condition())).build();
    }

    static Query.Require require(RequireRequest request) {
        return new Query.Require(WireRequests.mount(request.getMount()), condition(request.getCondition()));
    }

    static Query.LookupPath lookup(StatRequest request, int index) {
        if (!parts(request).isEmpty()) {
            throw invalid(
                    "step " + index + ": a stat step in a transaction cannot return extended attributes or content; "
                            + "use a separate Stat call");
        }
        return new Query.LookupPath(WireRequests.mount(request.getMount()), path(request.getPath()));
    }

    public static StatRequest stat(String mount, EntryPath path, Set<Stat.Part> parts, long version) {
        return StatRequest.newBuilder().setMount(mount).setPath(path(path)).setVersion(version)
                .setWithXattrs(parts.contains(Stat.Part.XATTRS)).setWithContent(parts.contains(Stat.Part.CONTENT))
                .build();
    }

    public static Set<Stat.Part> parts(StatRequest request) {
        Set<Stat.Part> parts = EnumSet.noneOf(Stat.Part.class);
        if (request.getWithXattrs()) {
            parts.add(Stat.Part.XATTRS);
        }
        if (request.getWithContent()) {
            parts.add(Stat.Part.CONTENT);
        }
        return parts;
    }

    public static StatResponse stat(Stat stat) {
        StatResponse.Builder out = StatResponse.newBuilder().setEntry(WireValues.entry(stat.entry()))
                .setVersion(stat.version());
        stat.xattrs().forEach(xattr -> out.addXattrs(WireValues.xattr(xattr)));
        ContentPage content = stat.content();
        if (content != null) {
            out.setContent(WireContents.content(content));
        }
        return out.build();
    }

    public static Stat stat(StatResponse response) {
        return new Stat(WireValues.entry(response.getEntry()),
                response.getXattrsList().stream().map(WireValues::xattr).toList(),
                response.hasContent() ? WireContents.page(response.getContent(), response.getVersion()) : null,
                response.getVersion());
    }

    private static NamespaceException invalid(String message) {
        return new NamespaceException(Reason.INVALID_ARGUMENT, message);
    }
}
