package io.nokv.sql.catalog;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.nokv.fsmeta.api.Mount;
import io.nokv.fsmeta.api.MountOption;
import io.nokv.fsmeta.api.MountStorage;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.calcite.sql.type.SqlTypeName;

/** The columns of the functions on a mount's storage. The source row is a {@link Mount}, and a setting that is not set is empty. */
final class StorageColumns {
    /** JSON escapes a quote or a backslash with a second character. */
    private static final int PREFIXES_LENGTH = MountStorage.MAX_PREFIXES * (2 * MountStorage.MAX_URL_BYTES + 4);

    static final String INLINE_BYTES = "inline_bytes";
    private static final List<TableColumn> SETTINGS = List.of(
            TableColumn.text("mount", EntryColumns.MOUNT_LENGTH, "Mount name", (_, s) -> ((Mount) s).name()),
            setting("blob_store", MountStorage.MAX_URL_BYTES, "Directory or S3 URL of the blobs",
                    MountStorage::blobStore),
            setting("location_prefixes", PREFIXES_LENGTH, "JSON array of the URLs below which locations may be read",
                    StorageColumns::prefixes),
            setting("s3_endpoint", MountStorage.MAX_URL_BYTES, "URL of an S3 service other than AWS",
                    MountStorage::s3Endpoint),
            setting("s3_region", MountStorage.MAX_URL_BYTES, "S3 region", MountStorage::s3Region),
            TableColumn.bigint(INLINE_BYTES, "Size up to which gateways store a new file in the database",
                    (_, s) -> (long) ((Mount) s).storage().inlineBytes()).asSystem());
    static final List<TableColumn> ALL = Stream.concat(SETTINGS.stream(), Stream.of(
            option(MountOption.SERVE_BLOBS, "Whether clients can read and write blobs through the server"),
            option(MountOption.POSIX_DEFAULTS,
                    "Whether the server supplies the omitted owner, mode and ACL of new entries"),
            option(MountOption.PRIVATE_FILES,
                    "Whether an entry with a private mode is private to the login that created it")))
            .toList();
    /** The parameters of SET_MOUNT_STORAGE. */
    static final List<String> NAMES = SETTINGS.stream().map(TableColumn::name).toList();

    private StorageColumns() {}

    private static TableColumn setting(String name, int length, String remarks, Function<MountStorage, String> value) {
        return TableColumn.text(name, length, remarks, (_, s) -> value.apply(((Mount) s).storage()));
    }

    private static TableColumn option(MountOption option, String remarks) {
        return new TableColumn(option.label(), SqlTypeName.BOOLEAN, 0, false, remarks,
                (_, s) -> ((Mount) s).has(option))
                .asSystem();
    }

    private static String prefixes(MountStorage storage) {
        ArrayNode array = JsonNodeFactory.instance.arrayNode();
        storage.locationPrefixes().forEach(array::add);
        return array.toString();
    }
}
