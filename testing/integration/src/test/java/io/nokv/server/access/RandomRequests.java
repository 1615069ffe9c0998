package io.nokv.server.access;

import static java.util.Map.entry;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import io.nokv.fsmeta.api.FileLock;
import io.nokv.fsmeta.api.Session;
import io.nokv.proto.fsmeta.v1.Content;
import io.nokv.proto.fsmeta.v1.ContentKind;
import io.nokv.proto.fsmeta.v1.VersionLineage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** A generator of gRPC requests from their descriptors. Each scalar field needs a rule, by {@code Message.field} or by its name alone. */
final class RandomRequests {
    private static final String UNKNOWN_BLOB = "0123456789abcdef";
    private static final Map<String, Function<Arguments, Object>> RULES = Map.ofEntries(
            entry("mount", Arguments::mount), entry("to_mount", a -> a.oneIn(20) ? a.round.foreign : ""),
            entry("RegisterMountRequest.name", Arguments::mount), entry("RetireMountRequest.name", Arguments::mount),
            entry("PurgeMountRequest.name", Arguments::mount), entry("GetMountRequest.name", Arguments::mount),
            entry("CreateIndexRequest.name", Arguments::label), entry("DropIndexRequest.name", Arguments::label),
            entry("parent", Arguments::directory), entry("directory", Arguments::directory),
            entry("directories", Arguments::directory), entry("from_parent", Arguments::directory),
            entry("to_parent", Arguments::directory), entry("scope", a -> a.oneIn(8) ? -1001 : a.directory()),
            entry("draft", Arguments::directory), entry("RollbackRequest.version", Arguments::pastVersion),
            entry("root_inode", Arguments::snapshotRoot), entry("inode", Arguments::inode),
            entry("inodes", Arguments::inode), entry("further_inodes", Arguments::inode),
            entry("from_inode", a -> a.oneIn(2) ? 0 : a.inode()),
            entry("CloseRequest.inode", Arguments::openInode),
            entry("LockInfo.inode", Arguments::openInode), entry("session", Arguments::session),
            entry("name", Arguments::name), entry("names", Arguments::name), entry("from_name", Arguments::name),
            entry("to_name", Arguments::newName), entry("CreateRequest.name", Arguments::newName),
            entry("SymlinkRequest.name", Arguments::newName), entry("LinkRequest.name", Arguments::newName),
            entry("GetXattrRequest.name", Arguments::xattr), entry("SetXattrRequest.name", Arguments::xattr),
            entry("RemoveXattrRequest.name", Arguments::xattr), entry("xattr", Arguments::xattr),
            entry("xattrs", Arguments::xattr), entry("value", Arguments::value), entry("path", Arguments::path),
            entry("target", Arguments::target), entry("after", Arguments::bound), entry("prefix", Arguments::bound),
            entry("start", Arguments::bound),
            entry("end", Arguments::bound), entry("from", Arguments::bound), entry("to", Arguments::bound),
            entry("limit", a -> a.any(List.of(1, 1, 2, 100, 100, 0))), entry("version", Arguments::version),
            entry("RestoreSubtreeRequest.version", Arguments::pastVersion),
            entry("RestoreSubtreeRequest.source_inode", a -> a.oneIn(2) ? 0 : a.directory()),
            entry("RestoreSubtreeRequest.name", a -> a.oneIn(4) ? a.name() : ""),
            entry("RestoreSubtreeRequest.origin", a -> a.oneIn(8) ? a.directory() : 0),
            entry("from_version", Arguments::pastVersion), entry("to_version", Arguments::version),
            entry("read_version", Arguments::snapshotVersion), entry("cursor", Arguments::pastVersion),
            entry("high", _ -> 1), entry("low", a -> a.random.nextInt(Arguments.REQUEST_IDS)),
            entry("mode", a -> a.any(List.of(0777, 0777, 0755, 0711, 0300, 0600))), entry("uid", Arguments::uid),
            entry("gid", Arguments::uid), entry("groups", Arguments::uid), entry("umask", _ -> 0),
            entry("size", Arguments::small),
            entry("rdev", _ -> 0), entry("CreatorSpec.user_id", a -> a.oneIn(20) ? 7 : a.oneIn(2) ? 0 : -1),
            entry("masked_mode", a -> a.oneIn(2) ? 0 : 022),
            entry("atime_ns", Arguments::small), entry("mtime_ns", Arguments::small),
            entry("ctime_ns", Arguments::small), entry("leader", Arguments::small),
            entry("owner", Arguments::label), entry("label", Arguments::label), entry("client", Arguments::label),
            entry("era", Arguments::era),
            entry("share_with", Arguments::label), entry("hourly", _ -> 0), entry("daily", _ -> 0),
            entry("weekly", _ -> 0),
            entry("omit_file_entries", _ -> false), entry("address", _ -> "s3://b/"), entry("events", _ -> "none"),
            entry("Rule.pattern", _ -> "*.tmp"),
            entry("follower", Arguments::label), entry("Claim.lease_ms", _ -> 3_600_000), entry("lag_ms", _ -> -1),
            entry("compared_ms", _ -> -1), entry("served", _ -> 0), entry("problem", _ -> ""), entry("memo", _ -> ""),
            entry("limit_bytes", Arguments::small), entry("limit_inodes", Arguments::small),
            entry("ttl_ms", a -> a.oneIn(20) ? 1 : Session.MAX_TTL_MILLIS), entry("wait_ms", _ -> 0),
            // An expiry would happen at different moments on the two servers.
            entry("SnapshotSubtreeRequest.ttl_ms", a -> a.oneIn(2) ? 0 : Session.MAX_TTL_MILLIS),
            entry("LockInfo.owner", Arguments::small), entry("LockInfo.start", _ -> 0),
            entry("LockInfo.end", a -> a.oneIn(10) ? -1 : FileLock.TO_THE_END), entry("token", _ -> 0),
            entry("FindRetiredLabelsRequest.labels", Arguments::label),
            entry("MergeVersionsRequest.part", a -> a.oneIn(4) ? a.label() : ""), entry("file", _ -> 0),
            entry("pages", _ -> ""), entry("window_events", _ -> 0),
            entry("database_id", a -> a.oneIn(10) ? 1 : 0), entry("id", _ -> 1),
            entry("messages", _ -> 1_000),
            entry("retention_ms", _ -> 0), entry("max_bytes", _ -> 0), entry("after_id", _ -> 0),
            entry("last_id", _ -> 0),
            entry("after_version", a -> a.oneIn(2) ? 1 : a.version()), entry("last_version", Arguments::version),
            entry("path_prefix", a -> a.oneIn(2) ? "" : a.path()), entry("user", a -> a.oneIn(2) ? "root" : ""),
            entry("CreateConsumerRequest.name", Arguments::label), entry("DropConsumerRequest.name", Arguments::label),
            entry("consumer", Arguments::label), entry("reader", a -> a.oneIn(2) ? "" : "relay"),
            entry("allocated_bytes", Arguments::small), entry("birth_ns", Arguments::small),
            entry("SourceFactsInfo.handle", Arguments::small), entry("Report.answered", Arguments::small),
            entry("Progress.checkpoint", _ -> ""), entry("Progress.entries", Arguments::small),
            entry("Progress.queued", Arguments::small), entry("Progress.started_at_ms", _ -> 0),
            entry("owner_name", Arguments::label), entry("group_name", Arguments::label),
            entry("last_event_at_ms", _ -> 0), entry("rejected_events", Arguments::small),
            entry("repaired_entries", Arguments::small), entry("since_ms", _ -> 0), entry("applied_request", _ -> 0),
            entry("compared_request", _ -> 0), entry("failed_request", _ -> 0), entry("message", Arguments::label),
            entry("author", Arguments::label),
            entry("ids", Arguments::small), entry("error", a -> a.oneIn(2) ? "" : "failed"),
            entry("follow_path", a -> a.oneIn(2) ? "" : "a/b"), entry("max_attempts", _ -> 0),
            entry("retry_delay_ms", _ -> 0), entry("quiet_ms", _ -> 0), entry("on_behalf_of", _ -> ""),
            entry("async_leader", _ -> 0), entry("max_staleness_ms", _ -> 0), entry("max_response_bytes", _ -> 0),
            entry("horizon", _ -> 0),
            entry("PathSpec.start", Arguments::directory), entry("EntryCondition.version", Arguments::pastVersion),
            entry("hold", Arguments::label), entry("destination", Arguments::label), entry("backup", Arguments::label),
            entry("near", Arguments::inode), entry("count", Arguments::small), entry("lease_ms", _ -> 0),
            entry("blob", _ -> UNKNOWN_BLOB), entry("blobs", _ -> UNKNOWN_BLOB), entry("adopt", _ -> UNKNOWN_BLOB),
            entry("ListReleasedBlobsRequest.after", _ -> ""), entry("offset", Arguments::small),
            entry("length", Arguments::small), entry("blob_offset", Arguments::small),
            entry("truncate", Arguments::small), entry("location", Arguments::value), entry("data", Arguments::value),
            entry("data_bytes", Arguments::small), entry("directory_id", _ -> ""),
            entry("checksum_offset", _ -> 0), entry("version_id", _ -> ""), entry("etag", _ -> ""),
            entry("blob_store", _ -> "/blobs"), entry("location_prefixes", _ -> "s3://bucket/"),
            entry("s3_endpoint", _ -> ""), entry("s3_region", _ -> ""), entry("inline_bytes", _ -> 0),
            entry("checksum", Arguments::value), entry("next", _ -> 0),
            entry("end_id", Arguments::small), entry("space", Arguments::small), entry("spaces", Arguments::small),
            entry("KeyValue.key", Arguments::value), entry("definition", Arguments::value),
            entry("definition_version", Arguments::small), entry("other_names", Arguments::label),
            entry("Publish.name", Arguments::label), entry("space_bytes", Arguments::small),
            entry("Publish.rows", Arguments::small), entry("sequences", Arguments::small),
            entry("sequence_values", Arguments::small), entry("grantee", _ -> "public"), entry("privileges", _ -> 1),
            entry("creators", _ -> "public"),
            entry("restored_inode", a -> a.oneIn(50) ? a.inode() : 0), entry("input", Arguments::label),
            entry("tables", Arguments::small), entry("Check.bytes", Arguments::small), entry("fence", Arguments::value),
            entry("file_end", Arguments::small), entry("reserve_table_ids", Arguments::small),
            entry("describe", Arguments::label), entry("query", _ -> "SELECT 1"), entry("ViewColumn.type", _ -> "int"),
            entry("readers", _ -> "public"),
            entry("AddIndex.table", _ -> "files"), entry("IndexKey.column", _ -> "SIZE"),
            entry("checked_draft", a -> a.oneIn(4) ? a.directory() : 0), entry("origin", Arguments::directory),
            entry("selected_paths", Arguments::name), entry("attempt", Arguments::small),
            entry("writer", Arguments::small),
            entry("batch", a -> a.oneIn(4) ? 1 : 0), entry("base_version", Arguments::pastVersion),
            entry("parents", Arguments::snapshotVersion), entry("parent_directory", Arguments::snapshotRoot),
            entry("PatchStep.path", Arguments::newName), entry("PatchStep.target", Arguments::newName),
            entry("Store.url", _ -> "/blobs"), entry("Store.endpoint", _ -> ""), entry("Store.region", _ -> ""),
            entry("MoveBlobsRequest.sequence", Arguments::small), entry("ListBlobsRequest.token", _ -> ""),
            entry("MergedDirectoryInfo.source", Arguments::small),
            entry("MergedDirectoryInfo.handle", Arguments::small),
            entry("SourceFactsInfo.source", Arguments::small), entry("Finish.number", Arguments::small),
            entry("Coverage.started_at_ms", _ -> 0),
            entry("Coverage.entries", Arguments::small), entry("stale_entries", Arguments::small),
            entry("unread_directories", Arguments::small),
            entry("unread_paths", Arguments::name), entry("capacity_bytes", Arguments::small),
            entry("free_bytes", Arguments::small), entry("alias", _ -> ""),
            entry("instance", a -> a.oneIn(2) ? "" : a.label()),
            entry("digest", Arguments::small), entry("Directory.entries", Arguments::small),
            entry("Directory.inode", Arguments::directory), entry("link_count", Arguments::small),
            entry("rejected_keys", Arguments::small),
            entry("noncurrent_bytes", Arguments::small), entry("RecordScanRequest.drop", Arguments::small),
            entry("Departure.path", Arguments::name), entry("Departure.names", _ -> "user.a"),
            entry("heir", Arguments::inode), entry("not_before_ms", _ -> 0),
            entry("Keep.imported", _ -> "user.imported"), entry("match", Arguments::small),
            entry("matches", Arguments::small),
            entry("suspend_grants", Arguments::directory), entry("ListKeptAttributesRequest.after", _ -> ""),
            // A new holder would get a random id. An unknown one gets no lease, but the directory and the named entry.
            entry("holder", _ -> 7), entry("lease_holder", _ -> 0),
            entry("principal", a -> a.oneIn(4) ? "root" : ""));

    private RandomRequests() {}

    private static Function<Arguments, Object> rule(FieldDescriptor field) {
        return RULES.getOrDefault(field.getContainingType().getName() + "." + field.getName(),
                RULES.get(field.getName()));
    }

    /** Returns the fields in and below {@code type} for which there is no rule. */
    static Set<String> uncovered(Descriptor type) {
        return uncovered(type, new HashSet<>());
    }

    private static Set<String> uncovered(Descriptor type, Set<Descriptor> visited) {
        Set<String> missing = new TreeSet<>();
        for (FieldDescriptor field : visited.add(type) ? type.getFields() : List.<FieldDescriptor>of()) {
            switch (field.getJavaType()) {
                case MESSAGE -> missing.addAll(uncovered(field.getMessageType(), visited));
                case ENUM, BOOLEAN -> {}
                default -> {
                    if (rule(field) == null) {
                        missing.add(field.getFullName());
                    }
                }
            }
        }
        return missing;
    }

    static DynamicMessage of(Descriptor type, Arguments arguments) {
        return switch (type.getName()) {
            case "ApplyRequest" -> RandomPaths.apply(arguments);
            case "PathSpec" -> RandomPaths.path(arguments, false);
            case "EntryCondition" -> RandomPaths.condition(arguments, true);
            // A rollback has either a path or inodes.
            case "RollbackRequest" -> {
                DynamicMessage.Builder request = fieldByField(type, arguments).toBuilder();
                arguments.any(List.of(List.of("path"), List.of("path", "name"), List.of("inode", "directory", "name")))
                        .forEach(name -> request.clearField(type.findFieldByName(name)));
                yield request.build();
            }
            // A read has either ranges or a stored blob.
            case "ReadBlobsRequest" -> fieldByField(type, arguments).toBuilder()
                    .clearField(type.findFieldByName(arguments.oneIn(4) ? "ranges" : "stored")).build();
            case "ListPathRequest" -> RandomPaths.listing(arguments);
            // A patch has either a base version or a lineage.
            case "PatchAttempt" -> {
                DynamicMessage.Builder patch = fieldByField(type, arguments).toBuilder();
                if (!arguments.oneIn(20)) {
                    patch.clearField(type.findFieldByName(arguments.any(List.of("base_version", "lineage"))));
                }
                yield patch.build();
            }
            // The first parent is a snapshot of the parent directory.
            case "VersionLineage" -> arguments.oneIn(4)
                    ? fieldByField(type, arguments)
                    : DynamicMessage.newBuilder(arguments.oneIn(2)
                            ? VersionLineage.newBuilder().setForce(arguments.oneIn(2)).build()
                            : VersionLineage.newBuilder().setParentDirectory(arguments.snapshotRoot())
                                    .addParents(arguments.snapshotVersion()).build())
                            .build();
            default -> fieldByField(type, arguments);
        };
    }

    private static DynamicMessage fieldByField(Descriptor type, Arguments arguments) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        List<FieldDescriptor> chosen = new ArrayList<>();
        for (OneofDescriptor oneof : type.getRealOneofs()) {
            chosen.add(arguments.any(oneof.getFields()));
        }
        for (FieldDescriptor field : type.getFields()) {
            if (field.isRepeated()) {
                boolean steps = field.getName().equals("steps");
                for (int i = 0, count = 1 + arguments.random.nextInt(3); i < count; i++) {
                    arguments.earlierSteps = steps ? i : 0;
                    message.addRepeatedField(field, value(field, arguments));
                }
            } else if (field.getRealContainingOneof() != null ? chosen.contains(field) : isSet(field, arguments)) {
                message.setField(field, value(field, arguments));
            }
        }
        if (type.getName().equals("Content") && !arguments.oneIn(4)) {
            return DynamicMessage.newBuilder(Content.newBuilder().setKind(ContentKind.CONTENT_KIND_INLINE).setSize(9)
                    .setData(ByteString.copyFromUtf8(arguments.value())).build()).build();
        }
        if (type.getName().equals("BeginUploadsRequest") && !arguments.oneIn(4)) {
            message.clearField(type.findFieldByName("adopt"));
        }
        return message.build();
    }

    private static boolean isSet(FieldDescriptor field, Arguments arguments) {
        return switch (field.getName()) {
            case "request_id", "identity", "times" -> arguments.oneIn(5);
            case "target" -> !field.hasPresence() || arguments.oneIn(30);
            default -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE || !field.hasPresence()
                    || arguments.oneIn(4);
        };
    }

    private static Object value(FieldDescriptor field, Arguments arguments) {
        return switch (field.getJavaType()) {
            case MESSAGE -> of(field.getMessageType(), arguments);
            case ENUM -> constant(field, arguments);
            // A watch is read until it reports progress.
            case BOOLEAN -> field.getName().equals("progress_notify")
                    || arguments.oneIn(field.getName().matches("follow_last|recursive|may_fail|with_xattrs") ? 2 : 8);
            case LONG -> ((Number) rule(field).apply(arguments)).longValue();
            case INT -> ((Number) rule(field).apply(arguments)).intValue();
            case STRING -> rule(field).apply(arguments);
            case BYTE_STRING -> ByteString.copyFromUtf8((String) rule(field).apply(arguments));
            case FLOAT, DOUBLE -> throw new AssertionError("no rule for " + field.getFullName());
        };
    }

    private static EnumValueDescriptor constant(FieldDescriptor field, Arguments arguments) {
        List<EnumValueDescriptor> all = field.getEnumType().getValues();
        if (arguments.oneIn(4)) {
            return arguments.any(all);
        }
        return switch (field.getEnumType().getName()) {
            case "InodeType" ->
                arguments.any(all.stream().filter(one -> one.getName().matches(".*_(FILE|DIRECTORY)")).toList());
            case "XattrMode" -> all.getFirst();
            default -> arguments.any(all.subList(1, all.size()));
        };
    }
}
