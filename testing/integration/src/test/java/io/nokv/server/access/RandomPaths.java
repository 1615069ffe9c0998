package io.nokv.server.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.nokv.proto.fsmeta.v1.ApplyRequest;
import io.nokv.proto.fsmeta.v1.EntryCondition;
import io.nokv.proto.fsmeta.v1.InodeType;
import io.nokv.proto.fsmeta.v1.ListPathRequest;
import io.nokv.proto.fsmeta.v1.NewInodeSpec;
import io.nokv.proto.fsmeta.v1.PathSpec;
import io.nokv.proto.fsmeta.v1.TransactStep;
import java.util.Set;

/** A generator of the requests with paths and conditions. Their fields depend on each other, so independent values would rarely be valid. */
final class RandomPaths {
    private static final Set<String> NOT_CHANGES = Set.of("lookup", "get_attr", "apply", "require", "stat");
    private static final Set<String> NEW_NAMES = Set.of("create", "symlink");

    private RandomPaths() {}

    private static DynamicMessage dynamic(Message.Builder message) {
        return DynamicMessage.newBuilder(message.build()).build();
    }

    private static PathSpec.Builder spec(Arguments arguments, boolean isNew) {
        PathSpec.Builder spec = PathSpec.newBuilder().setSymlinksValue(arguments.oneIn(4) ? arguments.small() : 0);
        String path;
        if (arguments.oneIn(3)) {
            spec.setStart(arguments.directory());
            path = arguments.oneIn(4) ? "" : arguments.name();
        } else {
            path = isNew ? arguments.directoryPath() : arguments.path();
        }
        for (int names = isNew ? 1 + arguments.small() / 2 : 0; names > 0; names--) {
            path += (path.isEmpty() ? "" : "/") + arguments.newName();
        }
        return spec.setPath(ByteString.copyFromUtf8(path));
    }

    static DynamicMessage path(Arguments arguments, boolean isNew) {
        return dynamic(spec(arguments, isNew));
    }

    private static EntryCondition.Builder requirement(Arguments arguments, boolean withPath) {
        EntryCondition.Builder condition = switch (arguments.random.nextInt(6)) {
            case 0 -> EntryCondition.newBuilder().setInode(arguments.inode());
            case 1 -> EntryCondition.newBuilder().setVersion(arguments.pastVersion());
            default -> EntryCondition.newBuilder().setExists(arguments.oneIn(2));
        };
        return withPath ? condition.setPath(spec(arguments, false)) : condition;
    }

    static DynamicMessage condition(Arguments arguments, boolean withPath) {
        return dynamic(requirement(arguments, withPath));
    }

    static DynamicMessage apply(Arguments arguments) {
        FieldDescriptor kind = arguments.any(TransactStep.getDescriptor().getRealOneofs().getFirst().getFields()
                .stream().filter(field -> !NOT_CHANGES.contains(field.getName())).toList());
        DynamicMessage.Builder change = RandomRequests.of(kind.getMessageType(), arguments).toBuilder();
        clear(change, "request_id");
        ApplyRequest.Builder request = ApplyRequest.newBuilder();
        boolean hasDestination = kind.getName().matches("rename|link");
        boolean isNew = NEW_NAMES.contains(kind.getName());
        if (!arguments.oneIn(5)) {
            request.setPath(spec(arguments, isNew));
            if (hasDestination) {
                request.setToPath(spec(arguments, true));
            }
            if ((isNew || hasDestination) && arguments.oneIn(2)) {
                request.setParents(NewInodeSpec.newBuilder().setType(InodeType.INODE_TYPE_DIRECTORY).setMode(0777));
            }
            clear(change, "parent", "from_parent", "from_name", "to_parent", "to_name", isNew ? "parent" : "inode",
                    kind.getName().endsWith("xattr") ? "inode" : "name");
        }
        if (arguments.oneIn(3)) {
            request.addConditions(requirement(arguments, arguments.oneIn(2)));
        }
        if (arguments.earlierSteps == 0 && arguments.oneIn(8)) {
            request.getRequestIdBuilder().setHigh(1).setLow(arguments.random.nextInt(Arguments.REQUEST_IDS));
        }
        return dynamic(request.setChange(TransactStep.newBuilder().setField(kind, change.build())));
    }

    static DynamicMessage listing(Arguments arguments) {
        FieldDescriptor kind = arguments.any(ListPathRequest.getDescriptor().getRealOneofs().getFirst().getFields());
        DynamicMessage.Builder listing = RandomRequests.of(kind.getMessageType(), arguments).toBuilder();
        clear(listing, "directory");
        PathSpec.Builder path = arguments.oneIn(2)
                ? spec(arguments, false)
                : PathSpec.newBuilder().setPath(ByteString.copyFromUtf8(arguments.directoryPath()));
        return dynamic(ListPathRequest.newBuilder().setPath(path).setField(kind, listing.build()));
    }

    private static void clear(DynamicMessage.Builder message, String... names) {
        for (String name : names) {
            FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
            if (field != null) {
                message.clearField(field);
            }
        }
    }
}
