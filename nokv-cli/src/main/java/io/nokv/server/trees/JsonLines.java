package io.nokv.server.trees;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nokv.fsmeta.api.Attributes;
import io.nokv.fsmeta.api.Content;
import io.nokv.fsmeta.api.Extent;
import io.nokv.fsmeta.api.NameEscapes;
import io.nokv.fsmeta.api.SourceFacts;
import io.nokv.fsmeta.api.Xattr;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.function.Consumer;

/**
 * Nodes as text, one JSON object a line. Byte strings are text as everywhere ({@link NameEscapes}), times are instants of UTC with
 * nanoseconds, numbers are whole. Each line has all fields, so that whoever reads a few of them knows the types. The field
 * {@code last} is true only in the line that {@link #finish} writes, so that {@code nokv load} can detect a truncated file.
 */
public final class JsonLines implements Consumer<Node>, AutoCloseable {
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z'")
            .withZone(ZoneOffset.UTC);
    private static final long NANOS = 1_000_000_000L;

    private final JsonGenerator out;

    /** The latest node, held back until it is known whether another follows; null if there is none. */
    private Node pending;

    /** Writes to {@code stream}, which {@link #close} closes. */
    public JsonLines(OutputStream stream) {
        try {
            out = JSON.createGenerator(stream).setRootValueSeparator(null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void accept(Node node) {
        if (pending != null) {
            write(pending, false);
        }
        pending = node;
    }

    /** Writes the last line. Call it only after all nodes were read successfully. */
    public void finish() {
        if (pending != null) {
            write(pending, true);
            pending = null;
        }
    }

    private void write(Node node, boolean last) {
        Attributes a = node.attributes();
        try {
            out.writeStartObject();
            out.writeStringField("mount", node.mount());
            out.writeStringField("path", NameEscapes.escape(node.path()));
            out.writeStringField("type", a.type().name());
            out.writeNumberField("inode", a.inode());
            out.writeNumberField("link_count", a.linkCount());
            out.writeNumberField("size", a.size());
            out.writeNumberField("mode", a.mode());
            out.writeNumberField("uid", Integer.toUnsignedLong(a.uid()));
            out.writeNumberField("gid", Integer.toUnsignedLong(a.gid()));
            out.writeNumberField("rdev", a.rdev());
            out.writeStringField("atime", a.facts().lacksAtime() ? null : time(a.atimeNs()));
            out.writeStringField("mtime", time(a.mtimeNs()));
            out.writeStringField("ctime", time(a.ctimeNs()));
            out.writeStringField("target", a.target() == null ? null : NameEscapes.escape(a.target()));
            out.writeArrayFieldStart("xattrs");
            for (Xattr xattr : node.xattrs()) {
                out.writeStartObject();
                out.writeStringField("name", xattr.name().escaped());
                out.writeStringField("value", NameEscapes.escape(xattr.value()));
                out.writeEndObject();
            }
            out.writeEndArray();
            writeContent(node.content());
            out.writeNumberField("limit_bytes", node.limitBytes());
            out.writeNumberField("limit_inodes", node.limitInodes());
            writeFacts(a.facts());
            out.writeBooleanField("last", last);
            out.writeEndObject();
            out.writeRaw('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Leaves out unknown values, so that the export of a tree without facts is that of earlier releases. */
    private void writeFacts(SourceFacts facts) throws IOException {
        if (facts.allocatedBytes() != SourceFacts.UNKNOWN) {
            out.writeNumberField("allocated_bytes", facts.allocatedBytes());
        }
        if (!facts.ownerName().isEmpty()) {
            out.writeStringField("owner_name", facts.ownerName());
        }
        if (!facts.groupName().isEmpty()) {
            out.writeStringField("group_name", facts.groupName());
        }
        if (facts.inode() != 0) {
            out.writeNumberField("source_inode", facts.inode());
        }
        if (facts.birthNs() != 0) {
            out.writeNumberField("source_birth_ns", facts.birthNs());
        }
        if (facts.ctimeNs() != 0) {
            out.writeNumberField("source_ctime_ns", facts.ctimeNs());
        }
        if (facts.linkCount() != 0) {
            out.writeNumberField("source_link_count", facts.linkCount());
        }
    }

    private void writeContent(Content content) throws IOException {
        out.writeStringField("content_kind", content == null ? null : content.kind().name());
        out.writeStringField("location", content == null || content.location().isEmpty() ? null : content.location());
        out.writeStringField("checksum", content == null || content.checksum().isEmpty() ? null : content.checksum());
        if (content != null && content.isPinned()) {
            out.writeStringField("location_version_id", content.versionId().isEmpty() ? null : content.versionId());
            out.writeStringField("location_etag", content.etag().isEmpty() ? null : content.etag());
        }
        out.writeStringField("inline_data",
                content == null || content.data().length == 0 ? null : NameEscapes.escape(content.data()));
        out.writeArrayFieldStart("extents");
        for (Extent extent : content == null ? List.<Extent>of() : content.extents()) {
            out.writeStartObject();
            out.writeNumberField("offset", extent.offset());
            out.writeNumberField("length", extent.length());
            out.writeStringField("blob", extent.blob().toString());
            out.writeNumberField("blob_offset", extent.blobOffset());
            if (extent.checksumOffset() != 0) {
                out.writeNumberField("checksum_offset", extent.checksumOffset());
            }
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static String time(long nanos) {
        return TIME.format(Instant.ofEpochSecond(Math.floorDiv(nanos, NANOS), Math.floorMod(nanos, NANOS)));
    }

    @Override
    public void close() {
        try {
            out.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
