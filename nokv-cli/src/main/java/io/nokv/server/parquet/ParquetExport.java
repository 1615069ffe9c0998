package io.nokv.server.parquet;

import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Xattr;
import io.nokv.server.trees.Node;
import java.io.OutputStream;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.io.api.RecordConsumer;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;

/** Writes the nodes of an export as Parquet, with the fields of the JSON Lines format. Each time also has a column in nanoseconds. */
public final class ParquetExport implements Consumer<Node> {
    private static final MessageType SCHEMA = MessageTypeParser.parseMessageType("""
            message export {
              required binary mount (STRING);
              required binary path (STRING);
              required binary type (STRING);
              required int64 inode;
              required int64 link_count;
              required int64 size;
              required int32 mode;
              required int64 uid;
              required int64 gid;
              required int64 rdev;
              optional int64 atime (TIMESTAMP(MICROS,true));
              required int64 mtime (TIMESTAMP(MICROS,true));
              required int64 ctime (TIMESTAMP(MICROS,true));
              optional int64 atime_ns;
              required int64 mtime_ns;
              required int64 ctime_ns;
              optional binary target (STRING);
              required group xattrs (MAP) {
                repeated group key_value {
                  required binary key (STRING);
                  required binary value (STRING);
                }
              }
              required int64 limit_bytes;
              required int64 limit_inodes;
              optional binary content_kind (STRING);
              optional binary location (STRING);
              optional binary checksum (STRING);
              optional binary inline_data (STRING);
              optional group extents (LIST) {
                repeated group list {
                  required group element {
                    required int64 offset;
                    required int64 length;
                    required binary blob (STRING);
                    required int64 blob_offset;
                    optional int64 checksum_offset;
                  }
                }
              }
              optional binary location_version_id (STRING);
              optional binary location_etag (STRING);
              optional int64 allocated_bytes;
              optional binary owner_name (STRING);
              optional binary group_name (STRING);
              optional int64 source_inode;
              optional int64 source_birth_ns;
              optional int64 source_ctime_ns;
              optional int64 source_link_count;
            }""");

    private final ParquetOutput output;

    /** @param out stays open */
    public ParquetExport(OutputStream out) {
        output = new ParquetOutput(SCHEMA, out);
    }

    @Override
    public void accept(Node node) {
        Attributes a = node.attributes();
        SourceFacts facts = a.facts();
        Content content = Objects.requireNonNullElse(node.content(), Content.none(0));
        Object[] values = {node.mount(), NameEscapes.escape(node.path()), a.type().name(), a.inode(), a.linkCount(),
                a.size(), a.mode(), Integer.toUnsignedLong(a.uid()), Integer.toUnsignedLong(a.gid()), a.rdev(),
                facts.lacksAtime() ? null : micros(a.atimeNs()), micros(a.mtimeNs()), micros(a.ctimeNs()),
                facts.lacksAtime() ? null : a.atimeNs(), a.mtimeNs(), a.ctimeNs(),
                a.target() == null ? null : NameEscapes.escape(a.target()), node, node.limitBytes(),
                node.limitInodes(), node.content() == null ? null : content.kind().name(),
                content.location().isEmpty() ? null : content.location(),
                content.checksum().isEmpty() ? null : content.checksum(),
                content.data().length == 0 ? null : NameEscapes.escape(content.data()),
                content.kind() == Content.Kind.EXTENTS ? content : null,
                content.versionId().isEmpty() ? null : content.versionId(),
                content.etag().isEmpty() ? null : content.etag(), facts.knownAllocatedBytes(),
                facts.ownerName().isEmpty() ? null : facts.ownerName(),
                facts.groupName().isEmpty() ? null : facts.groupName(), facts.inode() == 0 ? null : facts.inode(),
                facts.birthNs() == 0 ? null : facts.birthNs(), facts.ctimeNs() == 0 ? null : facts.ctimeNs(),
                facts.linkCount() == 0 ? null : facts.linkCount()};
        output.write(out -> {
            for (int i = 0; i < values.length; i++) {
                if (values[i] != null) {
                    field(out, SCHEMA.getFieldName(i), i, values[i]);
                }
            }
        });
    }

    private static long micros(long nanos) {
        return Math.floorDiv(nanos, 1_000);
    }

    private static void field(RecordConsumer out, String name, int index, Object value) {
        out.startField(name, index);
        switch (value) {
            case Long number -> out.addLong(number);
            case Integer number -> out.addInteger(number);
            case Node node -> xattrs(out, node.xattrs());
            case Content content -> extents(out, content.extents());
            default -> out.addBinary(Binary.fromString(value.toString()));
        }
        out.endField(name, index);
    }

    private static void xattrs(RecordConsumer out, List<Xattr> xattrs) {
        out.startGroup();
        if (!xattrs.isEmpty()) {
            out.startField("key_value", 0);
            for (Xattr xattr : xattrs) {
                out.startGroup();
                field(out, "key", 0, xattr.name().escaped());
                field(out, "value", 1, NameEscapes.escape(xattr.value()));
                out.endGroup();
            }
            out.endField("key_value", 0);
        }
        out.endGroup();
    }

    private static void extents(RecordConsumer out, List<Extent> extents) {
        out.startGroup();
        if (!extents.isEmpty()) {
            out.startField("list", 0);
            for (Extent extent : extents) {
                out.startGroup();
                out.startField("element", 0);
                out.startGroup();
                field(out, "offset", 0, extent.offset());
                field(out, "length", 1, extent.length());
                field(out, "blob", 2, extent.blob());
                field(out, "blob_offset", 3, extent.blobOffset());
                if (extent.checksumOffset() != 0) {
                    field(out, "checksum_offset", 4, extent.checksumOffset());
                }
                out.endGroup();
                out.endField("element", 0);
                out.endGroup();
            }
            out.endField("list", 0);
        }
        out.endGroup();
    }

    /** Completes the file. Call it only after all nodes were read successfully. */
    public void finish() {
        output.finish();
    }
}
